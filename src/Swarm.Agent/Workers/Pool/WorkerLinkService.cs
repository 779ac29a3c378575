using System.Collections.Concurrent;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Rpc;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Workers;
using Swarm.Agent.Workers.Transport;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Protocol;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Pool;

/// <summary>The gRPC service for workers (proto/swarm/worker/link.proto), the only one that admits them.</summary>
internal sealed class WorkerLinkService(
    AgentOptions options, AgentFolders folders, WorkerGrants grants, WorkerPool pool, ICoreReader reader,
    TimeProvider time) : Link.LinkBase
{
    private const long MaxMicros = LinkCodec.MaxMicros;
    private const int MaxProcessLength = 256;
    private const string Unknown = "its token was revoked or has ended; make one with 'swarm worker token'";

    // Room for a message of files that has partly arrived.
    private const int CallBytes = 512 << 10;

    private static readonly Resources s_largest = new(10_000_000, 1L << 46, 64);

    // Each process has its own, so that a copy of the root, or a stale cache, does not pass for the root.
    private readonly string _probeContent = Guid.NewGuid().ToString("N");
    private readonly string _probe = Path.Combine(folders.Workers, $"probe-{Guid.NewGuid():N}");
    private readonly ConcurrentDictionary<string, IWorkerCall> _calls = [];
    private readonly Lock _gate = new();

    /// <summary>Registers the routes. The service must be registered as a singleton.</summary>
    internal void Map(IEndpointRouteBuilder endpoints) => endpoints.MapGrpcService<WorkerLinkService>()
        .RequireCaller(http => GrantOf(http) is null ? new Status(StatusCode.PermissionDenied, Unknown) : null);

    public override async Task Connect(
        IAsyncStreamReader<FromWorker> requestStream,
        IServerStreamWriter<ToWorker> responseStream,
        ServerCallContext context)
    {
        ReceiveLimit.Extend(context.GetHttpContext(), CallBytes);
        using CancellationTokenSource closing = new(options.Workers.Timeout, time);
        await using MessagePipe<FromWorker, ToWorker> pipe = new(requestStream, responseStream, closing.Token);
        if (await AdmitAsync(context, pipe, closing.Token) is not { } session)
        {
            return;
        }

        if (pool.TryAdd(session) is { } later)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, later));
        }

        await pipe.TrySendAsync(new ToWorker());
        pool.Runs.OnGreeted(session);
        await pool.OfferAsync(session);
        Task listening = ListenAsync(session, closing);
        string? dismissal = await Task.WhenAny(listening, session.Ending.Task) == listening
            ? null : await session.Ending.Task;
        await pool.RemoveAsync(
            session, dismissal ?? (closing.IsCancellationRequested ? "it did not answer" : "its connection has ended"));
        if (dismissal is not null || !session.IsReplaced)
        {
            // Aborting the call now could discard this message, or those that end its runs.
            session.Post(dismissal is null ? new ToWorker { Closing = true } : new ToWorker { Dismissal = dismissal });
            await listening.WaitAsync(TimeSpan.FromSeconds(1), time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await closing.CancelAsync();
        await listening;
        await session.WhenPostedAsync();
    }

    public override async Task Run(
        IAsyncStreamReader<Report> requestStream, IServerStreamWriter<Order> responseStream, ServerCallContext context)
    {
        ReceiveLimit.Extend(context.GetHttpContext(), CallBytes);
        using CancellationTokenSource limit = new(options.Workers.Timeout, time);
        await using MessagePipe<Report, Order> first = new(requestStream, responseStream, limit.Token);
        if (await first.ReadAsync() is { } report && _calls.TryGetValue(report.Ticket, out IWorkerCall? call)
            && call.Session.Grant.Key == GrantOf(context.GetHttpContext())?.Key)
        {
            limit.CancelAfter(Timeout.InfiniteTimeSpan);
            await call.ServeAsync(requestStream, responseStream);
        }
        else if (first.Failure is { } malformed)
        {
            throw new RpcException(malformed);
        }
    }

    private static RpcException Refusal(string why) => new(new Status(StatusCode.PermissionDenied, why));

    private static ReadOnlySpan<char> HostOf(string process) => process.AsSpan(0, process.IndexOf(' ') + 1);

    private WorkerGrant? GrantOf(HttpContext call) =>
        WorkerAuthority.KeyOf(call.ConnectionItems()) is { } key ? grants.Find(key) : null;

    private async Task ListenAsync(WorkerSession session, CancellationTokenSource closing)
    {
        closing.CancelAfter(options.Workers.Timeout);
        while (await session.Pipe.ReadAsync() is { } message)
        {
            closing.CancelAfter(options.Workers.Timeout);
            session.HeardAt = time.GetUtcNow();
            session.OnSuspended(message.SuspendedMicros);
            if (message.HasLeaving)
            {
                session.Departure = LinkCodec.FactsOfLoss(message.Cause);
                await pool.RetireAsync(session, session.ExitReason = Printable.Of(message.Leaving));
            }

            await session.Pipe.TrySendAsync(new ToWorker());
        }
    }

    private async Task<WorkerSession?> AdmitAsync(
        ServerCallContext context, MessagePipe<FromWorker, ToWorker> pipe, CancellationToken closed)
    {
        if (await pipe.ReadAsync() is not { Hello: { } hello })
        {
            return pipe.Failure is { } malformed ? throw new RpcException(malformed) : null;
        }

        WorkerGrant grant = GrantOf(context.GetHttpContext()) ?? throw Refusal(Unknown);
        WorkerGroupOptions group = await RequireGroupAsync(grant, hello, closed);
        WorkerRun[] awaited = Array.FindAll(
            pool.Runs.GetAbsent(),
            run => grant.SpeaksFor(grants.Find(run.Place.Grant))
                && HostOf(run.Place.Process).SequenceEqual(HostOf(hello.Process)));
        Welcome welcome = WelcomeTo(grant, group);
        welcome.Awaited.AddRange(awaited.Select(run => run.Place.Process).Distinct());
        await pipe.TrySendAsync(new ToWorker { Welcome = welcome });
        if (await pipe.ReadAsync() is not { Ready: { } ready })
        {
            return null;
        }

        foreach (WorkerRun run in awaited.Where(run => ready.Dead.Contains(run.Place.Process)))
        {
            run.GiveUp("its process has ended");
        }

        WorkerShape shape = group.Shape with
        {
            Resources = ModelCodec.Decode(hello.Resources),
            Owner = grant.Owner.Length > 0 ? grant.Owner : group.Owner,
            IsShared = ready.Probe.Length > 0
                && (ready.Probe == _probeContent ? true : throw Refusal("it misreads the agent's root; use --copy")),
        };
        TimeSpan idle =
            hello.IdleMicros > 0 ? TimeSpan.FromMicroseconds(Math.Min(hello.IdleMicros, MaxMicros)) : group.Idle;
        AgentInput.WorkerJoined joined = new(hello.Name, shape, Math.Clamp(ready.RemainingMicros, 0, MaxMicros));
        return new WorkerSession(joined, grant, idle, pipe, time, closed)
        {
            Hello = hello,
            Ready = ready,
            Calls = _calls,
        };
    }

    private async Task<WorkerGroupOptions> RequireGroupAsync(WorkerGrant grant, Hello hello, CancellationToken closed)
    {
        WorkerGroupOptions? group = pool.Groups.Find(grant.Group);
        Resources size = ModelCodec.Decode(hello.Resources ?? new());
        WorkerRun[] runs = pool.Runs.On(hello.Name);
        string? refusal =
            hello is not { Version: LinkCodec.Version, KeepsRuns: true, Process.Length: <= MaxProcessLength }
                ? "it is of another version of Swarm; use the agent's"
            : runs.Any(run => run.Place.Grant != grant.Id) ? "a worker with another token has its name; start it again"
            : grant.Expires < time.GetUtcNow() && runs.Length == 0
                ? "its token has expired; make one with 'swarm worker token'"
            : group is null ? $"its group '{grant.Group}' is no longer in the agent's 'workers.groups'"
            : grant.Owner.Length > 0 && group.Owner.Length > 0 && grant.Owner != group.Owner
                ? "its group is for another owner now; make a new token"
            : hello.Name.Length is 0 or > 64 || !hello.Name.All(c => char.IsAsciiLetterOrDigit(c) || c == '-')
                ? "its name is not 1 to 64 letters, digits and hyphens"
            : !Resources.OneCore.FitsIn(size) || !size.FitsIn(s_largest)
                ? "a worker may have 1 to 10000 cores, 64 TiB and 64 GPUs; set --cores, --memory-mib and --gpus"
            : null;
        return refusal is not null ? throw Refusal(refusal)
            : await reader.QueryAsync((core, _) => core.Queries.Protocol >= ProtocolVersion.Previous, closed) ? group!
            : throw new RpcException(new Status(StatusCode.Unavailable, "the agent is starting"));
    }

    private Welcome WelcomeTo(WorkerGrant grant, WorkerGroupOptions group)
    {
        DateTimeOffset now = time.GetUtcNow();
        try
        {
            WriteProbe();
            DateTimeOffset? began =
                grant.IsAllocation ? grants.Update(grant.Id, one => one with { Began = one.Began ?? now })?.Began
                    : null;

            // A batch job knows the wall time that it was submitted with.
            began = group.IsBatch && grant.IsOutdatedBy(group) ? null : began;
            return new Welcome
            {
                Agent = options.Name,
                KeepsRuns = true,
                Root = folders.Root,
                Probe = _probe,
                TimeoutMicros = (long)options.Workers.Timeout.TotalMicroseconds,
                RemainingMicros =
                    began + group.Walltime - now is { } left ? Math.Max(1, (long)left.TotalMicroseconds) : 0,
                Execution = LinkCodec.Write(options.Execution),
            };
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, $"the agent cannot write: {failure.Message}"));
        }
    }

    private void WriteProbe()
    {
        lock (_gate)
        {
            if (!File.Exists(_probe))
            {
                DurableFile.CreateFolder(folders.Workers);
                Array.ForEach(Directory.GetFiles(folders.Workers, "probe-*"), File.Delete);
                DurableFile.Replace(_probe, _probeContent);
            }
        }
    }
}
