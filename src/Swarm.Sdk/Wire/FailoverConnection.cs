using System.Runtime.CompilerServices;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Swarm.Protocol.Rpc;
using Swarm.Protocol.V1;
using ControlClient = Swarm.Protocol.V1.Control.ControlClient;
using Digest = Swarm.Model.Digest;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Sdk.Wire;

/// <summary>
/// A connection to one of several equivalent agents, which all read the same log. It fails over to the next agent when
/// the current one is unreachable, and prefers one that reaches the log.
/// </summary>
internal sealed class FailoverConnection : IDisposable
{
    private const long NoAnswer = long.MinValue;

    private static readonly TimeSpan s_recently = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_callTimeout = TimeSpan.FromSeconds(60);
    private static readonly AgentChannelOptions s_options = new() { PingDelay = TimeSpan.FromSeconds(10) };

    private readonly AgentAddress[] _addresses;
    private readonly AgentChannel?[] _channels;
    private readonly AgentChannel?[] _uploadChannels;
    private readonly Lazy<UserIdentity?>[] _users;
    private string? _lastFallback;
    private bool _hasWarned;
    private int _current;
    private long _answeredAt = NoAnswer;

    internal FailoverConnection(IReadOnlyList<AgentAddress> addresses, TimeProvider time)
    {
        _addresses = [.. addresses];
        _channels = new AgentChannel?[_addresses.Length];
        _uploadChannels = new AgentChannel?[_addresses.Length];
        _users = [.. _addresses.Select(address => new Lazy<UserIdentity?>(() => UserIdentity.Of(address)))];
        Time = time;
        LogReach = _addresses.Length > 1 ? new LogReachCheck(_addresses.Length, Client) : null;
    }

    /// <summary>Null if there is no other agent to prefer.</summary>
    internal LogReachCheck? LogReach { get; }

    internal TimeProvider Time { get; }

    internal FetchSlots Fetches { get; } = new();

    /// <summary>Is told when another user's campaign was selected, or a watch waits for an agent.</summary>
    internal Action<string>? OnNote { get; set; }

    /// <summary>Whether a unary call succeeded within the last second.</summary>
    internal bool HasJustAnswered =>
        Volatile.Read(ref _answeredAt) is var at and not NoAnswer && Time.GetElapsedTime(at) < s_recently;

    /// <summary>The address of the agent in use, as the user wrote it.</summary>
    internal string Name => _addresses[Volatile.Read(ref _current)].ToString();

    /// <summary>Whether all agents are reached through sockets of this machine.</summary>
    internal bool IsOnThisHost => _addresses.All(address => address.Socket is not null);

    /// <summary>The folder of the user's certificate, or null.</summary>
    internal string? UserFolder => _addresses[Volatile.Read(ref _current)].UserFolder;

    /// <summary>
    /// Makes a unary call, trying each agent once. All calls of the control service are safe to repeat.
    /// </summary>
    /// <exception cref="SwarmException">No agent is reachable, or the call is refused.</exception>
    internal Task<TReply> CallAsync<TRequest, TReply>(
        Func<ControlClient, TRequest, CallOptions, AsyncUnaryCall<TReply>> method,
        TRequest request,
        CancellationToken cancellationToken) =>
        CallAsync(method, request, s_callTimeout, cancellationToken);

    /// <summary>Makes a unary call with a custom timeout. Without one, keepalive pings detect a failed agent.</summary>
    /// <exception cref="SwarmException">No agent is reachable, or the call is refused.</exception>
    internal Task<TReply> CallAsync<TRequest, TReply>(
        Func<ControlClient, TRequest, CallOptions, AsyncUnaryCall<TReply>> method,
        TRequest request,
        TimeSpan? limit,
        CancellationToken cancellationToken) =>
        CallAsync(method, request, limit, ReportFallback, cancellationToken);

    /// <summary>Makes a unary call that must not fall back to another user's campaign.</summary>
    /// <exception cref="SwarmException">No agent is reachable, the call is refused, or it fell back.</exception>
    internal Task<TReply> CallForOwnAsync<TRequest, TReply>(
        Func<ControlClient, TRequest, CallOptions, AsyncUnaryCall<TReply>> method,
        TRequest request,
        CancellationToken cancellationToken) =>
        CallAsync(
            method, request, s_callTimeout, clause => throw CampaignFallback.RefusalOf(clause), cancellationToken);

    /// <summary>
    /// Does work at the agent in use, whose index it is given, and repeats it at another if that one is unreachable or
    /// cut off from the log.
    /// </summary>
    /// <exception cref="SwarmException">No agent is reachable, or a call is refused.</exception>
    internal async Task<T> WithFailoverAsync<T>(Func<int, Task<T>> work, CancellationToken cancellationToken)
    {
        await PreferLogAsync(cancellationToken).ConfigureAwait(false);
        RpcException? starting = null;
        for (int tries = 1; ; tries++)
        {
            int used = Volatile.Read(ref _current);
            try
            {
                return await work(used).ConfigureAwait(false);
            }
            catch (RpcException failure)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (!RpcErrors.IsUnreachable(failure) && (tries >= _addresses.Length
                    || !await DoubtsAsync(used, failure, cancellationToken).ConfigureAwait(false)))
                {
                    throw RpcErrors.Of(failure, AddressesTried(tries));
                }

                starting ??= RpcErrors.IsStarting(failure) ? failure : null;
                if (tries >= _addresses.Length)
                {
                    throw RpcErrors.Of(starting ?? failure, AddressesTried(tries));
                }

                FailOver(used);
            }
        }
    }

    /// <inheritdoc cref="LogReachCheck.WaitAsync"/>
    internal Task<T> WaitAsync<T>(int agent, Task<T> answer) =>
        LogReach is null || answer.IsCompleted ? answer : LogReach.WaitAsync(agent, answer);

    /// <summary>The agent's version and protocol.</summary>
    internal Task<AgentStatusReply> BriefStatusAsync(CancellationToken cancellationToken) =>
        CallAsync((c, r, o) => c.AgentStatusAsync(r, o), new AgentStatusRequest { Brief = true }, cancellationToken);

    /// <summary>Selects a reachable agent with a cheap call, because streaming calls do not fail over.</summary>
    /// <exception cref="SwarmException">No agent is reachable.</exception>
    internal async Task SelectReachableAsync(CancellationToken cancellationToken)
    {
        try
        {
            // Unlike a status call, this one is refused by an agent that is starting.
            ListCampaignsRequest small = new() { Limit = 1 };
            await CallAsync((c, r, o) => c.ListCampaignsAsync(r, o), small, cancellationToken).ConfigureAwait(false);
        }
        catch (SwarmException refusal) when (refusal.Code != ErrorCode.PeerUnreachable)
        {
            // An agent that refuses is reachable, and will give its reason on the real call.
        }
    }

    /// <summary>Reads a stream from the agent in use. The caller is responsible for resuming a broken stream.</summary>
    /// <exception cref="RpcException">The stream broke or was refused, or its agent is cut off.</exception>
    internal async IAsyncEnumerable<TReply> ReadAsync<TRequest, TReply>(
        Func<ControlClient, TRequest, CallOptions, AsyncServerStreamingCall<TReply>> method,
        TRequest request,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        int used = await PreferLogAsync(cancellationToken).ConfigureAwait(false);
        using AsyncServerStreamingCall<TReply> call =
            method(Client(used), request, new CallOptions(cancellationToken: cancellationToken));

        // Waiting for the headers first would report a cancellation as a failure of the call.
        bool hasNext = await NextAsync().ConfigureAwait(false);
        ReadHeaders(await call.ResponseHeadersAsync.ConfigureAwait(false), ReportFallback);
        for (; hasNext; hasNext = await NextAsync().ConfigureAwait(false))
        {
            yield return call.ResponseStream.Current;
        }

        async ValueTask<bool> NextAsync()
        {
            try
            {
                return await WaitAsync(used, call.ResponseStream.MoveNext(CancellationToken.None))
                    .ConfigureAwait(false);
            }
            catch (RpcException failure)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (await DoubtsAsync(used, failure, cancellationToken).ConfigureAwait(false))
                {
                    throw new CutOffException();
                }

                throw;
            }
        }
    }

    /// <summary>Whether the agent in use is reached over the network, where a round trip may be long.</summary>
    internal bool IsRemote => _addresses[CurrentIndex].Socket is null;

    /// <summary>The client for uploads. Over the network they have their own connection, and delay no ping.</summary>
    internal ControlClient ForUploads(int index) => _addresses[index].Socket is null
        ? new ControlClient(Channel(_uploadChannels, index, AgentChannelOptions.Bulk).Invoker) : Client(index);

    /// <summary>Signs a campaign as its owner; null if the user has no certificate.</summary>
    internal Protocol.V1.OwnerProof? Prove(Digest campaign) =>
        _users[Volatile.Read(ref _current)].Value?.Prove(campaign);

    /// <summary>Whether the user has a certificate to sign with.</summary>
    internal bool CanSign => _users[Volatile.Read(ref _current)].Value is not null;

    /// <summary>Signs a request for the log; null when the user has no certificate.</summary>
    internal Protocol.V1.SignedOrder? ProveRequest(string request) =>
        _users[Volatile.Read(ref _current)].Value?.ProveRequest(request, Time.GetUtcNow());

    /// <summary>The index of the agent in use.</summary>
    internal int CurrentIndex => Volatile.Read(ref _current);

    /// <summary>Switches to the next agent.</summary>
    internal void FailOver() => FailOver(CurrentIndex);

    /// <summary>The same, unless another call that failed at that agent has switched already.</summary>
    internal void FailOver(int used) => Interlocked.CompareExchange(ref _current, (used + 1) % _addresses.Length, used);

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (AgentChannel? channel in _channels.Concat(_uploadChannels))
        {
            channel?.Dispose();
        }
    }

    private static CallOptions Options(TimeSpan? limit, CancellationToken cancellationToken) => new(
        deadline: limit is { } timeout ? AgentChannel.DeadlineIn(timeout) : null,
        cancellationToken: cancellationToken);

    private Task<TReply> CallAsync<TRequest, TReply>(
        Func<ControlClient, TRequest, CallOptions, AsyncUnaryCall<TReply>> method,
        TRequest request,
        TimeSpan? limit,
        Action<string> onFallback,
        CancellationToken cancellationToken)
    {
        return WithFailoverAsync(AtAsync, cancellationToken);

        async Task<TReply> AtAsync(int agent)
        {
            using AsyncUnaryCall<TReply> call = method(Client(agent), request, Options(limit, cancellationToken));
            TReply reply = await WaitAsync(agent, call.ResponseAsync).ConfigureAwait(false);
            Volatile.Write(ref _answeredAt, Time.GetTimestamp());
            ReadHeaders(await call.ResponseHeadersAsync.ConfigureAwait(false), onFallback);
            return reply;
        }
    }

    /// <summary>Leaves an agent that is cut off from the log for one that is not.</summary>
    /// <returns>The index of the agent in use.</returns>
    private async ValueTask<int> PreferLogAsync(CancellationToken cancellationToken)
    {
        int used = CurrentIndex;
        if (LogReach is not null
            && await LogReach.FindBetterAsync(used).WaitAsync(cancellationToken).ConfigureAwait(false) is { } better)
        {
            Interlocked.CompareExchange(ref _current, better, used);
        }

        return CurrentIndex;
    }

    private Task<bool> DoubtsAsync(int agent, RpcException failure, CancellationToken cancellationToken) =>
        LogReach?.DoubtsAsync(agent, failure, cancellationToken) ?? Task.FromResult(false);

    private void ReadHeaders(Metadata headers, Action<string> onFallback)
    {
        if (CampaignFallback.In(headers) is { } clause)
        {
            onFallback(clause);
        }

        if (headers.Get(Protocol.WireProtocol.OutdatedHeader) is not null
            && !Interlocked.Exchange(ref _hasWarned, true))
        {
            OnNote?.Invoke(
                $"Note: {Name} does not reach the log or is behind it, so this may be outdated. See 'swarm status'.");
        }
    }

    // One command makes several calls with the same selector.
    private void ReportFallback(string clause)
    {
        if (Interlocked.Exchange(ref _lastFallback, clause) != clause)
        {
            OnNote?.Invoke($"Note: {clause}.");
        }
    }

    private string AddressesTried(int tries) =>
        tries == 1 ? Name : string.Join(", ", _addresses.Select(address => address.ToString()));

    private ControlClient Client(int index)
    {
        CallInvoker invoker = Channel(_channels, index, s_options).Invoker;

        // Over the network, TLS authenticates the caller.
        return new ControlClient(_addresses[index].Socket is not null && _users[index].Value is { } user
            ? invoker.Intercept(new CallerProofInterceptor(user, Time))
            : invoker);
    }

    private AgentChannel Channel(AgentChannel?[] channels, int index, AgentChannelOptions options)
    {
        if (Volatile.Read(ref channels[index]) is { } open)
        {
            return open;
        }

        AgentChannel made = new(
            _addresses[index].Uri, UserIdentity.Secure(_users[index].Value, _addresses[index], options));
        AgentChannel? first = Interlocked.CompareExchange(ref channels[index], made, null);
        if (first is not null)
        {
            made.Dispose();
        }

        return first ?? made;
    }
}
