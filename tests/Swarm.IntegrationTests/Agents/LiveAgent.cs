using Google.Protobuf;
using Grpc.AspNetCore.Server;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Attempts;
using Swarm.Agent.Hosting;
using Swarm.Agent.Runtime;
using Swarm.Agent.Storage.Content;
using Swarm.Core;
using Swarm.Core.Queries;
using Swarm.IntegrationTests.Broker;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Protocol.Rpc;
using Swarm.Protocol.V1;
using Swarm.Sdk.Wire;
using Digest = Swarm.Model.Digest;

namespace Swarm.IntegrationTests.Agents;

/// <summary>A full in-process agent, with its port, socket, adapters and loop, connected to a real broker.</summary>
internal sealed class LiveAgent : IAsyncDisposable
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(60);

    private readonly WebApplication _app;
    private readonly AgentChannel _channel;
    private bool _isDisposed;

    private LiveAgent(WebApplication app, AgentOptions options)
    {
        _app = app;
        Options = options;
        _channel = new AgentChannel(new Uri($"unix:{options.Socket}"), new AgentChannelOptions());
    }

    internal AgentOptions Options { get; }

    /// <summary>Resolves one of the agent's components.</summary>
    internal T Get<T>()
        where T : notnull => _app.Services.GetRequiredService<T>();

    /// <summary>Constructs a component with some of its dependencies replaced.</summary>
    internal T Create<T>(params object[] replacements) =>
        ActivatorUtilities.CreateInstance<T>(_app.Services, replacements);

    /// <summary>Makes calls over its socket.</summary>
    internal CallInvoker Invoker => _channel.Invoker;

    internal Protocol.V1.Control.ControlClient Client => new(Invoker);

    /// <summary>The log entries of the agent and its libraries.</summary>
    internal LogCollector Log => _app.Services.GetServices<ILoggerProvider>().OfType<LogCollector>().Single();

    /// <summary>The paths of all gRPC methods that it serves.</summary>
    internal IEnumerable<string> Methods =>
        from endpoint in _app.Services.GetRequiredService<EndpointDataSource>().Endpoints
        let method = endpoint.Metadata.GetMetadata<GrpcMethodMetadata>()
        where method is not null
        select method.Method.FullName;

    internal AgentId Name => AgentId.Parse(Options.Name);

    internal DiskContentStore Store => Get<DiskContentStore>();

    internal static async Task<LiveAgent> StartAsync(AgentOptions options)
    {
        Directory.CreateDirectory(options.State);
        Directory.CreateDirectory(options.Fabric.Root);
        File.Delete(options.Socket);
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders().AddProvider(new LogCollector()).AddFilter("Microsoft", LogLevel.Warning);
        builder.Services.AddSwarmAgent(options);
        builder.WebHost.UseKestrelHttpsConfiguration();
        WebApplication app = builder.Build();
        LiveAgent live = new(app, options);
        await app.StartAsync();
        return live;
    }

    /// <summary>Leaves the swarm cleanly.</summary>
    internal Task StopAsync() => _app.StopAsync();

    /// <summary>Waits until the agent's view holds exactly these members.</summary>
    internal async Task WaitForViewAsync(params string[] names)
    {
        try
        {
            await Until.HoldsAsync(
                () => QueryAsync(
                    core => core.Queries.View.Members.Select(member => member.Agent.Text).SequenceEqual(names.Order())),
                s_timeout,
                $"{Name} sees {string.Join(", ", names)}");
        }
        catch (TimeoutException late)
        {
            IEnumerable<string> log = Log.Entries.TakeLast(40).Select(entry => entry.Message);
            throw new TimeoutException(string.Join('\n', log.Prepend(late.Message)), late);
        }
    }

    /// <summary>Queries the agent's core.</summary>
    internal Task<T> QueryAsync<T>(Func<AgentCore, T> query) =>
        Get<ICoreReader>().QueryAsync((core, _) => query(core), CancellationToken.None).WaitAsync(s_timeout);

    /// <summary>Uploads content over the socket.</summary>
    internal async Task<PutReply> PutAsync(byte[] content)
    {
        using CancellationTokenSource limit = new(s_timeout);
        using AsyncClientStreamingCall<PutChunk, PutReply> call = Client.Put(cancellationToken: limit.Token);
        using MemoryStream stream = new(content);
        return await Upload.PutAsync(call, stream, "", null, limit.Token);
    }

    /// <summary>Submits a campaign, optionally one that no current member can run.</summary>
    internal Task<SubmitReply> SubmitAsync(CampaignGraph graph, bool allowUnplaceable = false) =>
        SubmitAsync(new SubmitRequest
        {
            Campaign = ByteString.CopyFrom(CampaignCodec.Encode(graph).Span),
            AllowUnplaceable = allowUnplaceable,
        });

    /// <summary>Submits a raw request.</summary>
    internal Task<SubmitReply> SubmitAsync(SubmitRequest request) =>
        CallAsync(Client.SubmitAsync, request);

    internal Task<ListPluginsReply> PluginsAsync() =>
        CallAsync(Client.ListPluginsAsync, new ListPluginsRequest());

    internal Task<AgentStatusReply> StatusAsync() =>
        CallAsync(Client.AgentStatusAsync, new AgentStatusRequest());

    /// <summary>Lists the agent's transfers, for one campaign or for all.</summary>
    internal async Task<IReadOnlyList<LinkTraffic>> TransfersAsync(string campaign = "") =>
        (await CallAsync(
            Client.TransfersAsync, new TransfersRequest { Campaign = campaign })).Links;

    internal Task<ShowCampaignReply> ShowAsync(ShowCampaignRequest request) =>
        CallAsync(Client.ShowCampaignAsync, request);

    internal Task<ActivityReply> ShowAsync(ActivityRequest request) =>
        CallAsync(Client.ShowActivityAsync, request);

    internal async Task<IReadOnlyList<string>> ExplainAsync(CampaignId campaign, string activity) =>
        (await CallAsync(
            Client.ExplainActivityAsync,
            new ActivityRequest { Campaign = campaign.Text, Activity = activity })).Reasons;

    /// <summary>Runs a campaign to completion.</summary>
    internal async Task<CampaignQueries> RunAsync(CampaignGraph graph)
    {
        await SubmitAsync(graph);
        return await WaitForEndAsync(graph.Id);
    }

    /// <summary>Waits until a campaign has ended and this agent has published its outputs.</summary>
    internal async Task<CampaignQueries> WaitForEndAsync(CampaignId campaign)
    {
        CampaignQueries? snapshot = null;
        await Until.HoldsAsync(
            async () => (snapshot = await QueryAsync(core => core.Queries.Find(campaign)))?.State.IsFinal() == true,
            s_timeout,
            $"the end of {campaign}");
        await Until.HoldsAsync(
            () => Get<ActivityRunner>().PendingTasks == 0, s_timeout, "what it leaves is published");
        return snapshot!;
    }

    internal bool Holds(Digest digest) => Store.SizeOf(digest) is not null;

    /// <summary>Reads a file below the agent's root, or returns null.</summary>
    internal string? Read(string path)
    {
        string place = Path.Combine(Options.Fabric.Root, path);
        return File.Exists(place) ? File.ReadAllText(place) : null;
    }

    /// <summary>Stops the agent without leaving the swarm, as a crash would.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = true;
        _channel.Dispose();
        await _app.DisposeAsync();
    }

    private static async Task<TReply> CallAsync<TRequest, TReply>(
        Func<TRequest, CallOptions, AsyncUnaryCall<TReply>> method, TRequest request) =>
        await method(request, new CallOptions(deadline: AgentChannel.DeadlineIn(s_timeout)));
}
