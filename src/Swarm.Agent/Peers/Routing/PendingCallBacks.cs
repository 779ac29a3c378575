using System.Collections.Concurrent;

namespace Swarm.Agent.Peers.Routing;

/// <summary>Matches the connections that members open on request with those who wait for them.</summary>
internal sealed class PendingCallBacks
{
    private readonly ConcurrentDictionary<(string Member, Guid Ticket), TaskCompletionSource<AcceptedStream>> _waiting =
        new();

    /// <summary>Asks a member, over its link to this agent, to open a connection.</summary>
    /// <exception cref="IOException">It has no direct link to this agent.</exception>
    internal async Task<AcceptedStream> AskAsync(Route member, CancellationToken cancellationToken)
    {
        Guid ticket = Guid.NewGuid();
        TaskCompletionSource<AcceptedStream> called = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _waiting[(member.Target, ticket)] = called;
        try
        {
            await using CancellationTokenRegistration canceled =
                cancellationToken.Register(() => called.TrySetCanceled(cancellationToken));
            return member.CallBacks?.TryWrite(ticket) == true
                ? await called.Task : throw new IOException($"{member.Target} cannot be asked to call back");
        }
        finally
        {
            _waiting.TryRemove((member.Target, ticket), out _);
        }
    }

    /// <summary>Hands a connection over, unless nobody waits for this ticket from this member.</summary>
    internal bool TryDeliver(AgentId member, string ticket, AcceptedStream stream) =>
        Guid.TryParse(ticket, out Guid id)
        && _waiting.TryGetValue((member.Text, id), out TaskCompletionSource<AcceptedStream>? called)
        && called.TrySetResult(stream);
}
