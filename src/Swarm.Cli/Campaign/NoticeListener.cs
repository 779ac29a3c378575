using System.Net.Sockets;
using Swarm.Sdk.Authoring;

namespace Swarm.Cli.Campaign;

/// <summary>The private socket on which a campaign program reports its dispatches, one for each connection.</summary>
internal sealed class NoticeListener : IDisposable
{
    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private Task<(CampaignNotice Notice, byte[] Campaign)?>? _next;

    internal NoticeListener(string path)
    {
        _listener.Bind(new UnixDomainSocketEndPoint(path));
        OwnerOnly.Restrict(path);
        _listener.Listen();
    }

    /// <summary>The next notice, or null once the program has exited and all of its notices have been read.</summary>
    /// <remarks>Canceling ends only the wait: the next call gets the notice that was being read.</remarks>
    internal async Task<(CampaignNotice Notice, byte[] Campaign)?> NextAsync(
        Task exit, CancellationToken cancellationToken)
    {
        _next ??= ReadAsync(exit);
        (CampaignNotice Notice, byte[] Campaign)? received = await _next.WaitAsync(cancellationToken);
        _next = null;
        return received;
    }

    public void Dispose() => _listener.Dispose();

    private async Task<(CampaignNotice Notice, byte[] Campaign)?> ReadAsync(Task exit)
    {
        using Socket? caller = await AcceptAsync(exit);
        if (caller is null)
        {
            return null;
        }

        await using BufferedStream stream = new(new NetworkStream(caller));
        return await CampaignNotice.ReadAsync(stream, CancellationToken.None);
    }

    // An accept takes a connection from the queue before its task completes, so the queue counts only after that.
    private async Task<Socket?> AcceptAsync(Task exit)
    {
        using CancellationTokenSource done = new();
        Task<Socket> accept = _listener.AcceptAsync(done.Token).AsTask();
        await Task.WhenAny(accept, exit);
        await done.CancelAsync();
        try
        {
            return await accept;
        }
        catch (OperationCanceledException)
        {
            return _listener.Poll(0, SelectMode.SelectRead) ? await _listener.AcceptAsync() : null;
        }
    }
}
