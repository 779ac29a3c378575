using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Control;
using Swarm.Agent.Control.Administration;
using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Control.Data;
using Swarm.Agent.Control.Health;
using Swarm.Agent.Control.History;
using Swarm.Agent.Control.Receipts;
using Swarm.Agent.Copies;
using Swarm.Agent.EventLog;
using Swarm.Agent.Execution.Attempts;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Execution.Keeping;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Lab;
using Swarm.Agent.Loop;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Replication;
using Swarm.Agent.Rpc;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Signing;
using Swarm.Agent.Security.Sites;
using Swarm.Agent.Security.Tls;
using Swarm.Agent.Security.Users;
using Swarm.Agent.Security.Workers;
using Swarm.Agent.Sites;
using Swarm.Agent.Sites.Context;
using Swarm.Agent.Snapshots;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Reuse;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Telemetry;
using Swarm.Agent.Triggers;
using Swarm.Agent.Wire;
using Swarm.Agent.Workers.Allocations;
using Swarm.Agent.Workers.Pool;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Settings;
using Swarm.Core.Verification;
using Swarm.Plugins;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Registers the agent's components. Each is a singleton, constructed when a hosted service first needs it.
/// </summary>
internal static class AgentComponents
{
    internal static void AddTo(IServiceCollection services, AgentOptions options)
    {
        AddRuntime(services, options);
        AddSecurity(services, options);
        AddNetwork(services, options);
        AddExecution(services, options);
        AddCore(services, options);
        AddArchive(services);
        AddSites(services);
        AddWorkers(services, options);
        AddControl(services, options);
    }

    private static void AddRuntime(IServiceCollection services, AgentOptions options) => services
        .AddMetrics()
        .AddSingleton(provider => new SwarmTelemetry(provider.Get<IMeterFactory>()))
        .AddSingleton<AgentMailbox>()
        .AddSingleton<CoreQueryQueue>()
        .AddAlias<ICoreReader, CoreQueryQueue>()
        .AddSingleton<EntryOutcomes>()
        .AddSingleton<LogWriter>()
        .AddSingleton<AttemptFence>()
        .AddSingleton<AgentRestart>()
        .AddSingleton<AgentSuspension>()
        .AddAlias<ITaskSupervisor, AgentLifetime>()
        .AddSingleton<SwarmDirectory>()
        .AddSingleton(new AgentFolders(options.Fabric.Root));

    private static void AddSecurity(IServiceCollection services, AgentOptions options) => services
        .AddSingleton(provider => provider.Get<IdentityService>().Identity)
        .AddSingleton(provider =>
            AgentKey.LoadOrCreate(Path.Combine(options.State, "agent.key"), provider.Logger<AgentKey>()))
        .AddSingleton<CachingVerifier>()
        .AddSingleton(provider => new LogEntryVerifier(provider.Get<CachingVerifier>()))
        .AddSingleton<IIssuanceRules, SwarmIssuance>()
        .AddSingleton<Readmission>()
        .AddSingleton(
            provider =>
                new UserAuthenticator(provider.Credentials(), provider.Logger<UserAuthenticator>(), provider.Time()))
        .AddSingleton(provider => new RequestAuthenticator(provider.Logger<RequestAuthenticator>(), provider.Time()))
        .AddSingleton(provider =>
            new VoteSigner(
                provider.Get<AgentKey>(), provider.Get<CachingVerifier>(), provider.Get<PeerMessageFilter>().Count));

    private static void AddNetwork(IServiceCollection services, AgentOptions options)
    {
        if (options.Lab.Latencies is not null)
        {
            services.AddSingleton(provider =>
                new LabNetwork(options.Lab, options.Name, provider.Logger<LabNetwork>(), provider.Time()));
        }

        services
            .AddSingleton<ReplicaDirectory>()
            .AddSingleton<ReplicaOffers>()
            .AddSingleton<ReplicaRegistration>()
            .AddSingleton<RecoveryGossip>()
            .AddSingleton<LogHosting>()
            .AddSingleton<LogBackups>()
            .AddSingleton<BackupSchedule>()
            .AddSingleton<StandbyBackup>()
            .AddSingleton<ReplicationPlanner>()
            .AddSingleton<ReplicaRebuilder>()
            .AddSingleton<ReplicationController>()
            .AddSingleton<ReplicationFeed>()
            .AddSingleton<PoolRequestHandler>()
            .AddSingleton(provider => provider.Get<EventLogService>().EventLog)
            .AddAlias<IEventLog, JetStreamEventLog>()
            .AddSingleton(provider => CreateRoutes(provider, options))
            .AddSingleton(provider => new GrpcPeerTransport(
                options.Peers,
                provider.Get<PeerIdentity>(),
                provider.Get<AgentMailbox>(),
                provider.Get<RouteTable>(),
                provider.Logger<GrpcPeerTransport>(),
                provider.Time()))
            .AddAlias<IPeerTransport, GrpcPeerTransport>()
            .AddAlias<IBlobSource, GrpcPeerTransport>()
            .AddSingleton(CreatePeerVerifier)
            .AddSingleton(CreateEnrolmentTunnel)
            .AddSingleton(CreatePeerService);
    }

    private static void AddExecution(IServiceCollection services, AgentOptions options) => services
        .AddSingleton(provider => provider.Get<PluginService>().Facts)
        .AddSingleton(provider => provider.Get<PluginService>().Movers)
        .AddSingleton(provider => new PidRegistry(provider.Get<AgentFolders>()))
        .AddSingleton(provider => new ProcessRunner(options.Execution, provider.Get<PidRegistry>(), provider.Time())
        {
            Skew = CreateSkew(provider),
            Gpus = GpuPool.OfHost(options.Gpus),
        })
        .AddSingleton(provider => CreateKeepers(provider, options))
        .AddSingleton(provider => new RunRecords(provider.Get<AgentFolders>()))
        .AddSingleton(_ => CreatePlugins(options))
        .AddSingleton(provider => new DiskContentStore(
            options.Fabric,
            new LedgerContentNeeds(options.Id, provider.Get<ICoreReader>(), provider.Time())
            {
                RecentlyArchived = () => provider.Get<ArchiveCache>().Campaigns,
            },
            provider.Time(),
            provider.Logger<DiskContentStore>()))
        .AddSingleton(options.Fabric)
        .AddSingleton<DataFabric>()
        .AddSingleton<StagingServices>()
        .AddSingleton<CopyFinder>()
        .AddSingleton<LostInputFinder>()
        .AddSingleton<DestinationGuard>()
        .AddSingleton<TriggerOverwrites>()
        .AddSingleton<CopyKeeper>()
        .AddSingleton<CopySetBuilder>()
        .AddSingleton<CopyPlacer>()
        .AddSingleton<ResultCopier>()
        .AddSingleton(_ => new CampaignPaths(options.State))
        .AddSingleton(provider => CreateRunner(provider, options))
        .AddAlias<IAgentEventListener, ActivityRunner>();

    private static void AddCore(IServiceCollection services, AgentOptions options) => services
        .AddSingleton(provider => CreateCore(provider, options))
        .AddSingleton<IAgentEventListener, MembershipObserver>()
        .AddSingleton<AgentEventObserver>()
        .AddSingleton<EffectRunner>()
        .AddSingleton<AgentLoop>()
        .AddSingleton<LogFeed>();

    private static void AddArchive(IServiceCollection services) => services
        .AddSingleton(provider => new SnapshotSignatures(provider.Credentials()))
        .AddSingleton<StableSnapshots>()
        .AddSingleton(provider => new CatalogCache(
            Path.Combine(provider.Get<AgentOptions>().State, "catalog"), provider.Logger<CatalogCache>()))
        .AddSingleton<CampaignArchive>()
        .AddSingleton<SnapshotSaver>()
        .AddSingleton<SnapshotLoader>()
        .AddSingleton<LogTrimmer>()
        .AddSingleton<ArchiveCache>()
        .AddLazy<IArchiveOpener, ArchiveCache>()
        .AddSingleton<ArchiveObserver>()
        .AddAlias<ISnapshotSink, ArchiveObserver>()
        .AddAlias<IAgentEventListener, ArchiveObserver>()
        .AddSingleton<DeletedCampaigns>()
        .AddSingleton<OrphanedCampaigns>()
        .AddAlias<IAgentEventListener, OrphanedCampaigns>()
        .AddSingleton(OpenReceipts)
        .AddSingleton<ReceiptKeeper>()
        .AddSingleton<LostRequestHandler>()
        .AddSingleton<BrokerGarbage>()
        .AddSingleton<GarbageCollector>()
        .AddSingleton<DeletionRequestHandler>()
        .AddSingleton<RetentionRequestHandler>()
        .AddSingleton<RetentionHold>()
        .AddSingleton<Housekeeper>()
        .AddSingleton<LeftoverAttempts>()
        .AddSingleton<SnapshotFeed>();

    private static void AddSites(IServiceCollection services) => services
        .AddSingleton<SiteLog>()
        .AddAlias<IAgentEventListener, SiteLog>()
        .AddSingleton<SiteAuthority>()
        .AddSingleton<SiteSessions>()
        .AddSingleton<SiteImporter>()
        .AddSingleton<SiteContent>()
        .AddLazy<ISiteContent, SiteContent>()
        .AddSingleton<IHostedRuns, HostedRuns>()
        .AddSingleton<SiteContext>()
        .AddSingleton<SiteDialer>()
        .AddSingleton<SiteRunner>()
        .AddSingleton<SiteService>()
        .AddSingleton<SiteRequestHandler>();

    private static void AddWorkers(IServiceCollection services, AgentOptions options) => services
        .AddSingleton(new WorkerAuthority(options.State))
        .AddSingleton<WorkerGrants>()
        .AddSingleton<GroupStore>()
        .AddSingleton<WorkerGroupRequestHandler>()
        .AddSingleton<WorkerPool>()
        .AddSingleton<WorkerGroups>()
        .AddSingleton<WorkerLinkService>()
        .AddSingleton<WorkerRequestHandler>();

    private static void AddControl(IServiceCollection services, AgentOptions options) => services
        .AddSingleton<CampaignWatch>()
        .AddSingleton<SwarmJournal>()
        .AddSingleton<HistoryRequestHandler>()
        .AddSingleton<AttemptUsageReader>()
        .AddSingleton(provider => CreateProcessState(provider, options))
        .AddSingleton<ActivityLogReader>()
        .AddSingleton<RemoteLogReader>()
        .AddSingleton<OutputPageReader>()
        .AddSingleton<ContentAccess>()
        .AddSingleton<UploadReplicator>()
        .AddSingleton<LogRoom>()
        .AddSingleton<SettingCheck>()
        .AddSingleton<CallerShell>()
        .AddSingleton<SubmissionHandler>()
        .AddSingleton<ResumePlanner>()
        .AddSingleton<CampaignRequestHandler>()
        .AddSingleton<ActivityRequestHandler>()
        .AddSingleton<LeftoverIndex>()
        .AddSingleton<LeftoverRequestHandler>()
        .AddSingleton<ActivityListing>()
        .AddSingleton<ApprovalRequestHandler>()
        .AddSingleton<ProgramRequestHandler>()
        .AddSingleton<ProgramChannels>()
        .AddSingleton<DataRequestHandler>()
        .AddSingleton(provider =>
            new HostUsageMeter(provider.Get<AgentFolders>(), ProcFile.Read, provider.Get<TimeProvider>()))
        .AddSingleton(CreateUsageSurvey)
        .AddSingleton<AddressCheck>()
        .AddSingleton<HostHealth>()
        .AddSingleton<HealthSurvey>()
        .AddSingleton<ResultCheck>()
        .AddSingleton<SwarmHealth>()
        .AddSingleton<AgentRequestHandler>()
        .AddSingleton<MemberRequestHandler>()
        .AddSingleton<TrustRequestHandler>()
        .AddSingleton<PolicyRequestHandler>()
        .AddSingleton<CopiesRequestHandler>()
        .AddSingleton<InvitationRequestHandler>()
        .AddSingleton<RetirementHandler>()
        .AddSingleton<LostResultFinder>()
        .AddSingleton<MissingResultHandler>()
        .AddSingleton<TriggerRunner>()
        .AddSingleton<TriggerBacklogs>()
        .AddSingleton<TriggerRequestHandler>()
        .AddSingleton<OverlayRequestHandler>()
        .AddSingleton(provider => new ReadBarrier(
            provider.Get<ICoreReader>(),
            provider.Get<CampaignWatch>(),
            provider.Time(),
            provider.Get<JetStreamEventLog>().EndOfLogAsync))
        .AddSingleton(provider => new ControlAuthenticator(
            new CallerAuthenticator(provider.Credentials(), provider.Logger<ControlService>()),
            provider.Get<UserAuthenticator>(),
            provider.Credentials().Callers,
            provider.Logger<ControlService>()))
        .AddSingleton<ControlService>();

    private static RouteTable CreateRoutes(IServiceProvider provider, AgentOptions options) => new(new RoutingSettings(
        provider.Get<PeerIdentity>(),
        options.Peers,
        () => HostPort.OfListener(IPAddress.Parse(options.Listen), options.Port),
        provider.Logger<RouteTable>(),
        provider.Time())
    {
        IsEmulated = options.Lab.Latencies is not null,
        IsDualStack = IPAddress.Parse(options.Listen).Equals(IPAddress.IPv6Any),
    });

    // A state folder may have served another swarm or log, whose submissions this one has not lost.
    private static ReceiptFile OpenReceipts(IServiceProvider provider)
    {
        EventLogService log = provider.Get<EventLogService>();
        return new ReceiptFile(
            Path.Combine(provider.Get<AgentOptions>().State, "receipts", $"{log.SwarmMarker}-{log.Location.Swarm}"),
            provider.Logger<ReceiptFile>());
    }

    private static PeerMessageFilter CreatePeerVerifier(IServiceProvider provider)
    {
        AgentEventObserver observer = provider.Get<AgentEventObserver>();
        Action<AgentInput.Peer> noteAnswer = provider.Get<GrpcPeerTransport>().OnReceived;
        return new PeerMessageFilter(
            provider.Get<CachingVerifier>(),
            noteAnswer + provider.Get<AgentMailbox>().PostOrDrop,
            (peer, reason, count) =>
                observer.OnEvent(new AgentEvent.PeerMisbehaved(peer, $"{reason} ({count} so far)")));
    }

    private static HostUsageSurvey CreateUsageSurvey(IServiceProvider provider)
    {
        HostUsageMeter meter = provider.Get<HostUsageMeter>();
        GrpcPeerTransport peers = provider.Get<GrpcPeerTransport>();
        return new HostUsageSurvey(
            (agent, token) => agent.State == "self"
                ? meter.MeasureAsync(token) : peers.UsageAsync(AgentId.Parse(agent.Agent), agent.Endpoint, token),
            provider.Get<TimeProvider>());
    }

    private static EnrolmentTunnel CreateEnrolmentTunnel(IServiceProvider provider)
    {
        AgentOptions options = provider.Get<AgentOptions>();
        SwarmDirectory directory = provider.Get<SwarmDirectory>();
        RouteTable routes = provider.Get<RouteTable>();
        return new EnrolmentTunnel(
            options.Peers,
            () => directory.Current?.Members.Where(member => member.Key.Agent != options.Id) ?? [],
            async (member, token) => await routes.OpenAsync(member.Key.Agent, member.Endpoint, Traffic.Calls, token),
            provider.Time());
    }

    private static PeerService CreatePeerService(IServiceProvider provider)
    {
        EventLogService log = provider.Get<EventLogService>();
        SwarmDirectory directory = provider.Get<SwarmDirectory>();
        DataFabric fabric = provider.Get<DataFabric>();
        PeerHandlers handlers = new()
        {
            Receive = provider.Get<PeerMessageFilter>().Receive,
            Welcome = () => directory.Current is { } known ? log.Welcome(known) : null,
            AdmitAsync = provider.Get<LogHosting>().AdmitAsync,
            OnLinked = provider.Get<LogLocatorService>().OnLinked,
            OnRecovery = provider.Get<RecoveryGossip>().Learn,
            OpenBlob = fabric.ServeBlob,
            OpenSmall = fabric.ServeSmall,
            Holds = fabric.HoldsAsync,
            KeepCopies = provider.Get<CopyKeeper>().KeepAsync,
            HoldsCopies = provider.Get<CopyKeeper>().Holds,
            StoreReplica = (digest, sizeBytes, token) => fabric.StoreReplicaAsync(digest, sizeBytes, token),
            ReadBids = provider.Get<HistoryRequestHandler>().ReadBidsAsync,
            MeasureUsage = provider.Get<HostUsageMeter>().MeasureAsync,
            ReadAttemptUsage = provider.Get<AttemptUsageReader>().ReadHereAsync,
            CheckHealth = token => provider.Get<HostHealth>().CheckAsync(token),
            DescribeCandidacy = provider.Get<ReplicaOffers>().DescribeCandidacyAsync,
            ServeBackup = provider.Get<StandbyBackup>().ServeAsync,
            Collect = provider.Get<DeletionRequestHandler>().CollectHereAsync,
            ServeLost = provider.Get<LostRequestHandler>().ServeAsync,
            Import = provider.Get<SiteContent>().ServeAsync,
            OpenLogs = provider.Get<ActivityRequestHandler>().Pieces,
            OpenLeftovers = provider.Get<LeftoverRequestHandler>().ReadHereAsync,
        };
        return new PeerService(
            provider.Get<PeerIdentity>(), handlers, provider.Get<RouteTable>(), provider.Logger<PeerService>(),
            provider.Time());
    }

    private static PluginCatalog CreatePlugins(AgentOptions options) => new(ProviderPlugin.AddTo(
        OfferedPlugins.Of(options.Plugins)
            .Where(plugin => plugin.Name != Expansion.Plugin || !options.Execution.RefuseGenerated)
            .Append(options.Webhooks.CreatePlugin(options.Movers.Http)).OfType<IActivityPlugin>(),
        options.Execution));

    private static Keepers CreateKeepers(IServiceProvider provider, AgentOptions options)
    {
        IReadOnlyList<string>? command = provider.GetService<IAgentProgram>()?.Command;
        Keepers keepers = new(options.State, command, provider.Get<ProcessRunner>(), provider.Logger<Keepers>());
        provider.Get<AgentLifetime>().Interrupted.Register(keepers.OnTerminated);
        return keepers;
    }

    private static ActivityRunner CreateRunner(IServiceProvider provider, AgentOptions options)
    {
        ICoreReader reader = provider.Get<ICoreReader>();
        return new ActivityRunner(
            options.Execution,
            options.Id,
            provider.Get<PluginCatalog>(),
            provider.Get<ProcessRunner>(),
            provider.Get<Keepers>(),
            provider.Get<RunRecords>(),
            provider.Get<StagingServices>(),
            provider.Get<AgentMailbox>(),
            provider.Time(),
            provider.Logger<ActivityRunner>())
        {
            GetRevocationReason = provider.Get<UserAuthenticator>().GetRevocationReason,
            Destinations = provider.Get<DestinationGuard>(),
            Paths = provider.Get<CampaignPaths>(),
            ServeProgram = provider.Get<ProgramChannels>().ServeAsync,
            LeaseWorker = provider.Get<WorkerPool>().Lease,
            EndOnWorker = provider.Get<WorkerPool>().EndFound,
            ConfirmHeld = provider.Get<AttemptFence>().ConfirmAsync,
            ClaimStart = provider.Get<AttemptFence>().ClaimStartAsync,
            Restarting = provider.Get<AgentLifetime>().Restarting,
            FindLostInputs = provider.Get<LostInputFinder>().FindAsync,
            CopyResult = provider.Get<ResultCopier>().CopyAsync,
            GetOwnerError = (campaign, token) =>
                reader.QueryAsync((core, _) => core.Queries.Find(campaign)?.Owner.VerificationError, token),
            CheckGenerated = (owner, activities, token) =>
                GeneratedWorkCheck.RunAsync(reader, owner, activities, token),
            QueryServices = (query, token) => reader.QueryAsync((core, _) => query(core.Queries.Services), token),
            HasUntriedAgent = (activity, token) =>
                reader.QueryAsync((core, _) => core.Queries.HasUntriedMember(activity, options.Id), token),
            HiddenPaths =
            [
                .. Sandbox.AccountFolders(), options.State, options.Socket,
                .. options.Adviser.KeyFile is { } key ? (string[])[key] : [],
                .. options.Peers.ProxyPasswordFile is { Length: > 0 } file ? (string[])[Path.GetFullPath(file)] : [],
            ],
            CheckpointPeers = (order, token) =>
                reader.QueryAsync((core, now) => CheckpointReplicator.PeersFor(core, now, order), token),
        };
    }

    private static RecordedCore CreateCore(IServiceProvider provider, AgentOptions options)
    {
        CoreSettings settings = new()
        {
            Capabilities = provider.Get<LocalAgentInfo>().Capabilities,
            PublicKey = provider.Get<AgentKey>().PublicKey,
            Rules = options.Agreement.Rules,
            Protocol = options.Agreement.Protocol,
            DeadAfterMicros = options.Agreement.DeadAfterMicros,
            SnapshotWork = options.Pool.CheckpointEvery,
            Endpoint = options.Endpoint,
            MayFound = provider.Get<EventLogService>().MayFound,
            Policy = options.Agreement.Policy,
            HasCustomPolicy = options.Lab.PolicyCommand.Count > 0,
            Trust = provider.Credentials().Trust is { Bundle.IsThrowaway: false } trust ? trust.Text : "",
        };
        ulong seed = BitConverter.ToUInt64(RandomBytes.New(sizeof(ulong)));
        InputRecorder? recorder = null;
        if (options.Record is { } path)
        {
            ILogger logger = provider.Logger<InputRecorder>();
            RecordedProcess process = new(options.Id, LocalAgentInfo.Version, seed, settings);
            recorder = InputRecorder.Begin(path, process, InputRecorder.MaxBytes, logger);
            Log.Recording(logger, path);
        }

        return new RecordedCore(new AgentCore(settings, options.Id, seed, provider.Get<ArchiveCache>().Find), recorder);
    }

    private static AgentProcessState CreateProcessState(IServiceProvider provider, AgentOptions options)
    {
        EventLogService log = provider.Get<EventLogService>();
        LogHosting hosting = provider.Get<LogHosting>();
        ReplicaDirectory replicas = provider.Get<ReplicaDirectory>();
        AgentLifetime lifetime = provider.Get<AgentLifetime>();
        AgentEventObserver observer = provider.Get<AgentEventObserver>();
        PeerMessageFilter verifier = provider.Get<PeerMessageFilter>();
        PeerService incoming = provider.Get<PeerService>();
        GrpcPeerTransport outgoing = provider.Get<GrpcPeerTransport>();
        return new AgentProcessState
        {
            StartedAt = lifetime.StartedAt,
            Socket = options.Socket,
            BrokerUrl = () => log.Address,
            OwnsBroker = () => hosting.Standalone is not null || hosting.Replica is not null,
            LogCopies =
                () => replicas.Current.Replicas.Count is > 0 and int count ? count : log.EventLog.Host is null ? 0 : 1,
            HasOperatorCa = !provider.Credentials().Trust.Bundle.IsThrowaway,
            DelayExit = lifetime.DelayExit,
            Durability = log.Location.Broker.Durability.Text,
            Lab = provider.GetService<LabNetwork>()?.Text ?? "",
            LabImpaired = () => provider.GetService<LabNetwork>()?.Counters.All ?? [],
            PeerMessagesSent = () => provider.Get<EffectRunner>().PeerMessagesSent,
            ClockAhead = log.EventLog.ClockAheadAsync,
            Mailbox = provider.Get<AgentMailbox>(),
            PeerMessagesDropped = earlyInCore =>
            [
                ("forged", verifier.Forged), ("malformed", incoming.Malformed), ("late", verifier.Late),
                ("early", verifier.TooEarly + earlyInCore), ("unsent", outgoing.Dropped),
            ],
            EntriesIgnored = () => observer.EntriesIgnored,
            GetStopRefusal = token => hosting.GetStopRefusalAsync(log.EventLog, token),
            StopRequested = lifetime.RequestStop,
            RequestRestart = token => provider.Get<AgentRestart>().RequestAsync(token),
            Workers = () => provider.Get<WorkerPool>().Sessions.Count(),
        };
    }

    private static IServiceCollection AddAlias<TService, TImplementation>(this IServiceCollection services)
        where TService : class
        where TImplementation : class, TService =>
        services.AddSingleton<TService>(provider => provider.Get<TImplementation>());

    // For an implementation that itself needs the component that uses it.
    private static IServiceCollection AddLazy<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicParameterlessConstructor)] TService,
        TImplementation>(this IServiceCollection services)
        where TImplementation : class, TService => services.AddSingleton(provider =>
            new Lazy<TService>(() => provider.Get<TImplementation>(), LazyThreadSafetyMode.PublicationOnly));

    private static T Get<T>(this IServiceProvider provider)
        where T : notnull => provider.GetRequiredService<T>();

    private static ILogger<T> Logger<T>(this IServiceProvider provider) => provider.Get<ILogger<T>>();

    private static SignalSkew CreateSkew(IServiceProvider provider)
    {
        SignalSkew skew = new(SignalSkew.IsInBatchJob(Environment.GetEnvironmentVariable), provider.Time());
        provider.Get<AgentLifetime>().Interrupted.Register(skew.OnTerminated);
        return skew;
    }

    private static TimeProvider Time(this IServiceProvider provider) => provider.Get<TimeProvider>();

    private static AgentIdentity Credentials(this IServiceProvider provider) =>
        provider.Get<PeerIdentity>().Credentials;
}
