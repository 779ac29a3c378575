using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Protocol.V1;
using Swarm.Sdk;
using Digest = Swarm.Model.Digest;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.UnitTests.Sdk;

/// <summary>
/// A scriptable fake of an agent's control service, over a real socket and without a swarm or broker.
/// </summary>
public sealed class FakeControl : IAsyncDisposable
{
    private readonly WebApplication _app;

    private FakeControl(DirectoryInfo folder, string name)
    {
        Folder = folder;
        Name = name;
        Socket = Path.Combine(folder.FullName, name + ".sock");
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
            kestrel.ListenUnixSocket(Socket, listen => listen.Protocols = HttpProtocols.Http2));
        builder.Services.AddSingleton(TimeProvider.System);
        builder.Services.AddSingleton(new Service(this)).AddGrpc();
        _app = builder.Build();
        _app.Use((http, next) =>
        {
            Calls.Enqueue(Path.GetFileName(http.Request.Path.Value!));
            return next(http);
        });
        _app.MapGrpcService<Service>();
    }

    /// <summary>Its temporary folder.</summary>
    public DirectoryInfo Folder { get; }

    public string Name { get; }

    public string Socket { get; }

    /// <summary>The names of the methods that were called, in order.</summary>
    public ConcurrentQueue<string> Calls { get; } = new();

    /// <summary>The uploaded blobs, by digest.</summary>
    public ConcurrentDictionary<Digest, byte[]> Blobs { get; } = new();

    /// <summary>The submitted campaigns.</summary>
    public ConcurrentQueue<SubmitRequest> Submitted { get; } = new();

    /// <summary>Whether the connection breaks before a submission is answered.</summary>
    public bool LosesSubmissions { get; set; }

    /// <summary>Runs when a submission arrives, before the reply.</summary>
    public Action? Submitting { get; set; }

    /// <summary>Whether <c>Stop</c> was called; status requests then fail.</summary>
    public bool IsStopped { get; private set; }

    /// <summary>The warnings in the reply to a submission.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>After how many bytes an upload is refused, with <see cref="Refusal"/>.</summary>
    public long MaxPutBytes { get; set; } = long.MaxValue;

    /// <summary>What <c>ShowCampaign</c> and <c>ListCampaigns</c> answer.</summary>
    public ShowCampaignReply Campaign { get; set; } =
        new() { Summary = new CampaignSummary { Id = "c1", Name = "mosaic" } };

    /// <summary>Further <c>ShowCampaign</c> pages, by the number of published files to skip.</summary>
    public Dictionary<int, ShowCampaignReply> Pages { get; } = [];

    /// <summary>The <c>ShowCampaign</c> reply when only unfinished or failed activities are requested.</summary>
    public ShowCampaignReply? Unfinished { get; set; }

    /// <summary>Runs after <c>ShowCampaign</c> has chosen its reply.</summary>
    public Action? Shown { get; set; }

    /// <summary>The <c>CancelCampaign</c> result by id; true by default.</summary>
    public Dictionary<string, bool> Cancels { get; } = [];

    /// <summary>The changes that <c>WatchCampaign</c> streams.</summary>
    public List<CampaignChange> Changes { get; } = [];

    /// <summary>How many messages a stream sends before its connection breaks; 0 for never.</summary>
    public int BreakAfter { get; set; }

    /// <summary>Completes when the first watch starts.</summary>
    public TaskCompletionSource Watched { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The starting change number of each watch.</summary>
    public ConcurrentQueue<long> Watches { get; } = new();

    /// <summary>
    /// The <c>ShowActivity</c> replies by name; <c>name+1000</c> is the page after a thousand outputs.
    /// </summary>
    public Dictionary<string, ActivityReply> Activities { get; } = [];

    /// <summary>Whether it has <c>FetchBatch</c>, which older agents lack.</summary>
    public bool HasBatches { get; set; }

    /// <summary>What <c>FindMissingResults</c> answers.</summary>
    public MissingResultsReply Missing { get; } = new();

    /// <summary>What <c>ActivityLogReader</c> answers.</summary>
    public List<LogChunk> Logs { get; } = [];

    /// <summary>Replaces <see cref="Logs"/>; the call fails with what it throws.</summary>
    public Func<LogsRequest, IEnumerable<LogChunk>>? ReadLogs { get; set; }

    /// <summary>Runs before each <c>Fetch</c> and <c>Locate</c>, which fail with what it throws.</summary>
    public Action? Fetching { get; set; }

    /// <summary>What <c>ListAgents</c> answers.</summary>
    public ListAgentsReply Agents { get; set; } = new();

    /// <summary>Whether it has <c>ListAgents</c>, which the stand-ins of users may lack.</summary>
    public bool HasRoster { get; set; } = true;

    /// <summary>What <c>ShowOverlay</c> answers.</summary>
    public ShowOverlayReply Overlay { get; set; } = new();

    /// <summary>What <c>Locate</c> answers.</summary>
    public LocateReply Located { get; set; } = new();

    public ListActivitiesReply Listed { get; } = new();

    public ErrorCode FetchFailure { get; set; }

    /// <summary>The deadline of the last <c>Locate</c> call, or null if it had none.</summary>
    public DateTimeOffset? LocateDeadline { get; private set; }

    /// <summary>What <c>AgentStatus</c> answers.</summary>
    public AgentStatusReply Status { get; set; } =
        new() { Agent = "fake", State = "ready", ProcessId = Environment.ProcessId };

    /// <summary>If set, calls fail with this code.</summary>
    public ErrorCode Refusal { get; set; }

    /// <summary>The message of the refusal.</summary>
    public string RefusalText { get; set; } = "no";

    /// <summary>Whether the refusal is that of an agent which has not replayed the log.</summary>
    public bool IsStarting { get; set; }

    /// <summary>Whether <c>PoolStatus</c> says that the log is available.</summary>
    public Func<bool> ReachesLog { get; set; } = () => true;

    /// <summary>Whether watches and logs stay open, and cancellations and uploads get no reply.</summary>
    public bool FallsSilent { get; set; }

    /// <summary>Creates a client for it.</summary>
    public SwarmClient Connect() => SwarmClient.Connect([AgentAddress.OfSocket(Name, Socket)]);

    /// <summary>Starts one in a folder of its own.</summary>
    public static async Task<FakeControl> StartAsync(string name = "fake")
    {
        FakeControl control = new(Directory.CreateTempSubdirectory("swarm-ut-"), name);
        await control._app.StartAsync(CancellationToken.None);
        return control;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        Folder.Delete(recursive: true);
    }

    private Task<T> Answer<T>(Func<T> answer) =>
        Refusal == ErrorCode.None ? Task.FromResult(answer()) : throw Refused();

    private static RpcException Lost() => new(new Status(StatusCode.Unavailable, "the connection broke"));

    private RpcException Refused(ErrorCode? code = null)
    {
        Metadata trailers = [];
        trailers.Add(WireProtocol.CodeTrailer, WireProtocol.TextOf(code ?? Refusal));
        return IsStarting ? Swarm.Agent.Control.ControlErrors.Starting()
            : new RpcException(new Status(StatusCode.FailedPrecondition, RefusalText), trailers);
    }

    private async Task<PutReply> PutAsync(IAsyncEnumerable<PutChunk> chunks, ServerCallContext call)
    {
        using MemoryStream bytes = new();
        await foreach (PutChunk chunk in chunks)
        {
            await bytes.WriteAsync(chunk.Content.Memory, call.CancellationToken);
            if (bytes.Length > MaxPutBytes)
            {
                throw Refused();
            }
        }

        await SilenceAsync(call.CancellationToken);
        Digest digest = Digest.Of(bytes.ToArray());
        Blobs[digest] = bytes.ToArray();
        return new PutReply { Digest = ModelCodec.Encode(digest), SizeBytes = (ulong)bytes.Length };
    }

    private ShowCampaignReply Show(ShowCampaignRequest request)
    {
        ShowCampaignReply reply = request.OnlyUnfinishedOrFailed && Unfinished is { } some
            ? some : Pages.GetValueOrDefault(request.SkipPublished, Campaign);
        Shown?.Invoke();
        return reply;
    }

    private static PlanReply Plan(SubmitRequest request)
    {
        CampaignGraph graph = CampaignCodec.Decode(request.Campaign.Memory);
        PlanReply reply = new() { BytesToMove = 2048 };
        reply.Activities.AddRange(graph.Activities.Select((activity, i) => new PlannedActivity
        {
            Name = activity.Name,
            Wave = i,
            Candidates =
                { new Candidate { Agent = "hpc", WaitMicros = 1000, MoveBytes = 1024, RunMicros = 2_000_000 } },
        }));
        return reply;
    }

    private async IAsyncEnumerable<CampaignChange> WatchAsync(
        WatchCampaignRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Watches.Enqueue(request.After);
        Watched.TrySetResult();
        await Task.CompletedTask;
        if (Refusal != ErrorCode.None)
        {
            throw Refused();
        }

        int sent = 0;
        foreach (CampaignChange change in Changes.Where(change => change.Number > request.After))
        {
            if (BreakAfter > 0 && sent++ == BreakAfter)
            {
                throw Lost();
            }

            yield return change;
        }

        await SilenceAsync(cancellationToken);
    }

    private Task SilenceAsync(CancellationToken cancellationToken) =>
        FallsSilent ? new TaskCompletionSource().Task.WaitAsync(cancellationToken) : Task.CompletedTask;

    private async IAsyncEnumerable<FetchChunk> FetchAsync(FetchRequest request)
    {
        await Task.CompletedTask;
        Fetching?.Invoke();
        if (FetchFailure != ErrorCode.None)
        {
            throw Refused(FetchFailure);
        }

        Assert(Digest.TryParse(request.Reference, out Digest digest) && Blobs.ContainsKey(digest));
        byte[] bytes = Blobs[digest];
        const int Piece = 1000;
        int sent = 0;
        for (int at = (int)request.Offset; at < bytes.Length; at += Piece)
        {
            if (BreakAfter > 0 && sent++ == BreakAfter)
            {
                throw Lost();
            }

            yield return new FetchChunk
            {
                Content = ByteString.CopyFrom(
                bytes, at, Math.Min(Piece, bytes.Length - at))
            };
        }
    }

    private static void Assert(bool found)
    {
        if (!found)
        {
            throw new RpcException(new Status(StatusCode.NotFound, "nobody has it"));
        }
    }

    private sealed class Service(FakeControl fake) : Swarm.Protocol.V1.Control.ControlBase
    {
        public override Task<PutReply> Put(IAsyncStreamReader<PutChunk> requestStream, ServerCallContext context) =>
            fake.PutAsync(requestStream.ReadAllAsync(context.CancellationToken), context);

        public override Task<SubmitReply> Submit(SubmitRequest request, ServerCallContext context) =>
            fake.Answer(() =>
            {
                fake.Submitted.Enqueue(request);
                fake.Submitting?.Invoke();
                return fake.LosesSubmissions ? throw Lost() : new SubmitReply { Warnings = { fake.Warnings } };
            });

        public override Task<PlanReply> Plan(SubmitRequest request, ServerCallContext context) =>
            fake.Answer(() => FakeControl.Plan(request));

        public override Task<ListCampaignsReply> ListCampaigns(
            ListCampaignsRequest request, ServerCallContext context) =>
            fake.Answer(() => new ListCampaignsReply { Campaigns = { fake.Campaign.Summary } });

        public override Task<ShowCampaignReply> ShowCampaign(ShowCampaignRequest request, ServerCallContext context) =>
            fake.Answer(() => fake.Show(request));

        public override Task<ListActivitiesReply> ListActivities(
            ListActivitiesRequest request, ServerCallContext context) => fake.Answer(() => fake.Listed);

        public override Task WatchCampaign(
            WatchCampaignRequest request,
            IServerStreamWriter<CampaignChange> responseStream,
            ServerCallContext context) =>
            WriteAllAsync(fake.WatchAsync(request, context.CancellationToken), responseStream);

        public override Task<PoolStatusReply> PoolStatus(PoolStatusRequest request, ServerCallContext context) =>
            Task.FromResult(new PoolStatusReply { Replicas = new(), IsAvailable = fake.ReachesLog() });

        public override async Task<CancelCampaignReply> CancelCampaign(
            CancelCampaignRequest request, ServerCallContext context)
        {
            await fake.SilenceAsync(context.CancellationToken);
            return await fake.Answer(() =>
                new CancelCampaignReply { Canceled = fake.Cancels.GetValueOrDefault(request.Campaign, true) });
        }

        public override Task<RetryCampaignReply> RetryCampaign(
            RetryCampaignRequest request, ServerCallContext context) =>
            fake.Answer(() => new RetryCampaignReply { Reopened = request.Activities.Count });

        public override Task<ActivityReply> ShowActivity(ActivityRequest request, ServerCallContext context) =>
            fake.Answer(() => fake.Activities[
                request.SkipOutputs == 0 ? request.Activity : $"{request.Activity}+{request.SkipOutputs}"]);

        public override Task<MissingResultsReply> FindMissingResults(
            MissingResultsRequest request, ServerCallContext context) => fake.Answer(() => fake.Missing);

        public override async Task ActivityLogs(
            LogsRequest request, IServerStreamWriter<LogChunk> responseStream, ServerCallContext context)
        {
            await WriteAllAsync((fake.ReadLogs?.Invoke(request) ?? fake.Logs).ToAsyncEnumerable(), responseStream);
            await fake.SilenceAsync(context.CancellationToken);
        }

        public override Task<ListAgentsReply> ListAgents(ListAgentsRequest request, ServerCallContext context) =>
            fake.HasRoster ? fake.Answer(() => fake.Agents) : base.ListAgents(request, context);

        public override Task<ShowOverlayReply> ShowOverlay(ShowOverlayRequest request, ServerCallContext context) =>
            fake.Answer(() => fake.Overlay);

        public override Task Fetch(
            FetchRequest request, IServerStreamWriter<FetchChunk> responseStream, ServerCallContext context) =>
            WriteAllAsync(fake.FetchAsync(request), responseStream);

        public override Task<FetchBatchReply> FetchBatch(FetchBatchRequest request, ServerCallContext context) =>
            !fake.HasBatches ? base.FetchBatch(request, context) : fake.Answer(() => new FetchBatchReply
            {
                Files =
                {
                    request.Digests.Select(digest => new FetchChunk
                    {
                        File = new() { Digest = digest },
                        Content = ByteString.CopyFrom(fake.Blobs[ModelCodec.Decode(digest)]),
                    }),
                },
            });

        public override Task<LocateReply> Locate(LocateRequest request, ServerCallContext context) =>
            fake.Answer(() =>
            {
                fake.Fetching?.Invoke();
                fake.LocateDeadline = context.Deadline == DateTime.MaxValue ? null : context.Deadline;
                return fake.Located;
            });

        public override Task<StopReply> Stop(StopRequest request, ServerCallContext context) =>
            fake.Answer(() =>
            {
                fake.IsStopped = true;
                return new StopReply { ProcessId = fake.Status.ProcessId };
            });

        public override Task<AgentStatusReply> AgentStatus(AgentStatusRequest request, ServerCallContext context) =>
            fake.Answer(() => fake.IsStopped ? throw Lost() : fake.Status);

        private static async Task WriteAllAsync<T>(IAsyncEnumerable<T> messages, IServerStreamWriter<T> responses)
        {
            await foreach (T message in messages)
            {
                await responses.WriteAsync(message);
            }
        }
    }
}
