using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Attempts;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Keeping;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Execution.Spawning;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.IntegrationTests.Execution;
using Swarm.Model;
using Swarm.Plugins;

namespace Swarm.IntegrationTests.Staging;

/// <summary>
/// One agent's execution and data plane over a real folder. A stub replaces the core: it sends each data request to
/// every other site and collects their offers.
/// </summary>
internal sealed class TestSite : IAsyncDisposable
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(5);

    private readonly TempFolder _folder = new();
    private readonly PidRegistry _records;
    private readonly Keepers _keepers;
    private readonly RunRecords _attempts;
    private readonly PluginCatalog _plugins;
    private readonly ProcessRunner _processes;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _pump;
    private readonly ConcurrentDictionary<(ActivityId, Attempt), TaskCompletionSource<ActivityOutcome>> _ends = new();
    private readonly ConcurrentDictionary<long, ConcurrentBag<DataOffer?>> _offers = new();
    private readonly ConcurrentDictionary<long, bool> _isAtSite = new();
    private readonly TestNet _net;

    internal TestSite(TestNet net, string name, ExecutionOptions? execution = null, FabricOptions? fabric = null)
    {
        _net = net;
        Agent = AgentId.Parse(name);
        Root = fabric is null || fabric.Root == "unused" ? _folder.Below("root") : fabric.Root;
        Folders = new AgentFolders(Root);
        Directory.CreateDirectory(Root);
        fabric = (fabric ?? new FabricOptions { Root = Root }) with { Root = Root };
        Store = net.SharesLargeInputs
            ? new(fabric, Needs, Time, NullLogger.Instance) { CopiesInputs = false, CheapCopyBytes = 0 }
            : new(fabric, Needs, Time, NullLogger.Instance);
        _records = new PidRegistry(Folders);
        _records.Clear();
        execution ??= new ExecutionOptions { KillGrace = TimeSpan.FromMilliseconds(300) };
        _processes = new ProcessRunner(execution, _records, net.ProgramTime) { Gpus = net.Gpus, Skew = net.Skew };
        MoverTools movers =
            new(_processes, fabric.StallTimeout, TimeProvider.System) { TemporaryFolder = Folders.Scratch };
        Capabilities capabilities = new(["shell", "noop", "transfer"], ["viz"], [name[..1]], new Resources(4000), 1000);
        MoverCatalog catalog =
            new([.. net.Movers is { } options ? BuiltInMovers.All(options, movers) : [], .. net.ExtraMovers]);
        Fabric = new DataFabric(
            fabric,
            new LocalAgentInfo(Agent, "127.0.0.1:1", capabilities with { Allow = net.Allow }),
            Store,
            net.Pool,
            net,
            NoSites.Instance,
            Mailbox,
            new NoCore(),
            catalog,
            TimeProvider.System,
            NullLogger<DataFabric>.Instance);

        // There is no log from which to derive the owners of earlier files.
        DurableFile.Put(Path.Combine(Folders.Owners, "complete"), [], overwrite: true);
        Staging = new StagingServices(Fabric, catalog, TimeProvider.System, NullLogger<DataFabric>.Instance);
        Directory.CreateDirectory(Folders.Plugins);
        _plugins = new([.. BuiltInPlugins.All(), .. net.Plugins]);
        _plugins.Begin(new PluginSite
        {
            Agent = Agent,
            Folder = Folders.Plugins,
            Environment = new Dictionary<string, string>(
                new RunEnvironment(execution, Agent).ForTools.Where(one => !net.Variables.ContainsKey(one.Key))
                    .Concat(net.Variables)),
            Processes = _processes,
            Time = TimeProvider.System,
        });
        _keepers = new Keepers(Root, command: null, _processes, NullLogger.Instance);
        _attempts = new RunRecords(Folders);
        Runner = new ActivityRunner(
            execution, Agent, _plugins, _processes, _keepers, _attempts, Staging, Mailbox, net.RunTime,
            NullLogger.Instance)
        {
            ConfirmHeld = (_, _) => default,
            ClaimStart = (_, _) => default,
            CheckpointPeers = (_, _) => Task.FromResult<Member[]>([]),
            CheckGenerated = (_, _, _) => Task.FromResult<CampaignProblem[]>([]),
            HasUntriedAgent = (_, _) => Task.FromResult(true),
            GetRevocationReason = _ => null,
            CopyResult = (_, outcome, _) => Task.FromResult(outcome),
            FindLostInputs = (_, _, _) => Task.FromResult<IReadOnlyList<LostOutput>?>(null),
            GetOwnerError = (_, _) => Task.FromResult<string?>(null),
            HiddenPaths = [Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), .. net.HiddenPaths],
        };
        _pump = PumpAsync();
    }

    internal AgentId Agent { get; }

    internal SignalWitness Witness => _processes.Witness;

    internal string Root { get; }

    internal AgentFolders Folders { get; }

    internal DiskContentStore Store { get; }

    internal TestNeeds Needs { get; } = new();

    /// <summary>The clock of the content store only.</summary>
    internal SteppedTime Time { get; } = new();

    internal DataFabric Fabric { get; }

    internal StagingServices Staging { get; }

    internal ActivityRunner Runner { get; }

    internal AgentMailbox Mailbox { get; } = new();

    internal ConcurrentQueue<AgentInput> Seen { get; } = new();

    internal IActivityPlugin Plugin(string name) => _plugins.Find(name)!;

    internal string Write(string path, string text, bool executable = false) =>
        _folder.Write(Path.Combine("root", path), text, executable);

    internal string WriteOutside(string path, string text) => _folder.Write(path, text);

    internal string Read(string path) => File.ReadAllText(Path.Combine(Root, path));

    internal bool Has(string path) => Path.Exists(Path.Combine(Root, path));

    internal async Task<ActivityOutcome> Start(RunOrder order)
    {
        TaskCompletionSource<ActivityOutcome> end = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _ends[(order.Activity, order.Attempt)] = end;
        Runner.Start(order);
        ActivityOutcome outcome = await end.Task.WaitAsync(s_timeout);

        // A secret that is masked in the message must not stay in the facts.
        Xunit.Assert.All(outcome.Facts.Output.Split('\n'), line => Xunit.Assert.Contains(line, outcome.Status.Text));
        return outcome;
    }

    /// <summary>Runs an attempt and publishes its outputs, as if the log had accepted the result.</summary>
    internal async Task<OutputManifest> Succeed(RunOrder order)
    {
        ActivityOutcome outcome = await Start(order);
        Xunit.Assert.True(outcome is ActivityOutcome.Succeeded, outcome.ToString());
        Runner.Publish(order.Activity, order.Attempt);
        await WaitUntilIdleAsync();
        return ((ActivityOutcome.Succeeded)outcome).Outputs;
    }

    /// <summary>Runs, and returns the failure without the line that names the kept workspace.</summary>
    internal async Task<ActivityOutcome.Failed> Fail(RunOrder order)
    {
        ActivityOutcome.Failed failed = Xunit.Assert.IsType<ActivityOutcome.Failed>(await Start(order));
        return failed with { Message = failed.Message.Split($"\nworkspace kept on {Agent}: ")[0] };
    }

    /// <summary>Cancels an attempt, waits until it has stopped, and returns what it has used.</summary>
    internal async Task<RunFigures> CancelAsync(RunOrder order)
    {
        Runner.Cancel(order.Activity, order.Attempt, "no longer wanted");
        await WaitUntilIdleAsync();
        await Testbed.Until.HoldsAsync(() => Used() is not null, TimeSpan.FromMinutes(1), "its usage is reported");
        return Used()!;

        RunFigures? Used() => Seen.OfType<AgentInput.RunAdvanced>().Select(seen => seen.Report)
            .LastOrDefault(report => (report.Activity, report.Attempt) == (order.Activity, order.Attempt)).Used;
    }

    /// <summary>Waits until all started work has ended.</summary>
    internal async Task WaitUntilIdleAsync()
    {
        await Testbed.Until.HoldsAsync(() => Runner.PendingTasks == 0, TimeSpan.FromMinutes(5), "the runner is idle");
    }

    public async ValueTask DisposeAsync()
    {
        await Runner.DisposeAsync();
        await _plugins.DisposeAsync();
        await Fabric.DisposeAsync();
        await _stop.CancelAsync();
        await _pump;
        _processes.Dispose();
        _keepers.Dispose();
        _attempts.Dispose();
        _records.Dispose();
        _stop.Dispose();
        _folder.Dispose();
        Xunit.Assert.False(
            Runner.Failed.IsCompleted, Runner.Failed.IsCompleted ? (await Runner.Failed).ToString() : "");
        Xunit.Assert.False(
            Fabric.Failed.IsCompleted, Fabric.Failed.IsCompleted ? (await Fabric.Failed).ToString() : "");
    }

    private async Task PumpAsync()
    {
        try
        {
            await foreach (AgentInput input in Mailbox.Reader.ReadAllAsync(_stop.Token))
            {
                Seen.Enqueue(input);
                Handle(input);
            }
        }
        catch (OperationCanceledException)
        {
            // The test is over.
        }
    }

    private void Handle(AgentInput input)
    {
        switch (input)
        {
            case AgentInput.RunEnded ended:
                _ends[(ended.Result.Activity, ended.Result.Attempt)].TrySetResult(ended.Result.Outcome);
                break;
            case AgentInput.DataRequested wanted:
                TestSite[] others =
                    [.. _net.Sites.Values.Where(site => site != this && !_net.Dead.Contains(site.Agent))];
                _offers[wanted.Need.Number] = [];
                _isAtSite[wanted.Need.Number] =
                    others.Any(other => other.Agent.Text == wanted.Need.At?.Place.Agent);
                Array.ForEach(others, other => other.Fabric.StartLookup(new MemberKey(Agent, default), wanted.Need));
                if (others.Length == 0 && !_net.Silent)
                {
                    Fabric.OnFetch(new Effect.Fetch(wanted.Need.Number, []));
                }

                break;
            case AgentInput.DataLookupCompleted lookup:
                _net.Sites[lookup.Asker.Agent].OnAnswer(lookup.Number, lookup.Offer);
                break;
        }
    }

    private void OnAnswer(long number, DataOffer? offer)
    {
        ConcurrentBag<DataOffer?> offers = _offers[number];
        offers.Add(offer);
        if (offers.Count == _net.Sites.Count - 1 - _net.Dead.Count)
        {
            DataOffer[] given = [.. offers.OfType<DataOffer>().OrderBy(one => one.Holder)];
            Fabric.OnFetch(new Effect.Fetch(number, given) { IsDenied = given.Length == 0 && _isAtSite[number] });
        }
    }
}
