using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Execution.Services;

/// <summary>A service on this host, which listens in its workspace.</summary>
internal sealed class LocalService(Workspace service) : IServicePlace
{
    private const int SocketLevel = 1;
    private const int PeerCredentials = 17;

    public async Task<Socket?> TryConnectAsync(CancellationToken cancellationToken)
    {
        // The service could replace its socket by a link to one that only the agent may use.
        string name = Path.Combine(Path.GetRelativePath(service.Root, service.WorkingDir), ServiceUse.Socket);
        int descriptor = Libc.Open(Path.Combine(service.Root, name), Libc.PathOnly | Libc.CloseOnExec);
        using SafeFileHandle found = new(descriptor, ownsHandle: descriptor >= 0);
        string path = $"/proc/self/fd/{descriptor}";
        if (descriptor < 0 || new FileInfo(path).LinkTarget != $"{FileCalls.RealPath(service.Root)}/{name}")
        {
            return null;
        }

        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }

    public async Task KillAsync(CancellationToken cancellationToken)
    {
        using Socket? socket = await TryConnectAsync(cancellationToken);
        byte[] credentials = new byte[3 * sizeof(int)];
        socket?.GetRawSocketOption(SocketLevel, PeerCredentials, credentials);
        if (BitConverter.ToInt32(credentials) is > 1 and int process)
        {
            _ = Libc.Kill(process, Libc.SignalKill);
        }
    }
}
