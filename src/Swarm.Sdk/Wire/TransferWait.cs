using System.Globalization;
using Grpc.Core;
using Swarm.Protocol;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Repeats a call for which the agent fetches a file, if the file's holder is lost after it has listed or offered
/// the file. The agent keeps the part that has arrived, and each time that grows the wait begins anew.
/// </summary>
/// <param name="link">The connection to the agents.</param>
/// <param name="name">The file, for the note.</param>
/// <param name="isListed">Whether a holder has just listed the file.</param>
internal sealed class TransferWait(FailoverConnection link, string name, bool isListed)
{
    private readonly Reconnect _reconnect = new(link.Time);
    private long _receivedBytes = -1;
    private int _failures;

    /// <summary>Returns the first result, or throws the failure that is not transient or comes too late.</summary>
    /// <param name="call">The call. An <see cref="RpcException"/> for an unreachable agent is transient too.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    internal Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken) =>
        _reconnect.RunAsync(call, IsTransient, cancellationToken);

    private bool IsTransient(Exception failure)
    {
        if ((failure as RpcException ?? failure.InnerException) is not RpcException call)
        {
            return false;
        }

        if (RpcErrors.IsUnreachable(call))
        {
            return failure == call;
        }

        if (long.TryParse(
                call.Trailers.GetValue(WireProtocol.ReceivedTrailer), CultureInfo.InvariantCulture, out long bytes)
            && bytes > _receivedBytes)
        {
            (_receivedBytes, _failures) = (bytes, 0);
            _reconnect.Restart();
        }

        bool waits = (isListed || _receivedBytes >= 0) && Download.IsUnavailable(RpcErrors.Of(call, ""));

        // The first failure is judged twice, and only then is the limit known.
        if (waits && ++_failures == 2)
        {
            link.OnNote?.Invoke($"Note: the download of '{Printable.Of(name)}' waits for its holder, for up to "
                + $"{(int)_reconnect.Limit.TotalMinutes} minutes more: {call.Status.Detail.TrimEnd('.')}.");
        }

        return waits;
    }
}
