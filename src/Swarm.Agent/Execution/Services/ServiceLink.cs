using System.Formats.Tar;
using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Execution.Spawning;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Execution.Services;

/// <summary>
/// The connection for one call of a service. Files and printed output travel as tar archives, so the service's sandbox
/// needs no mounts (docs/design/services.md).
/// </summary>
internal sealed class ServiceLink : IDisposable
{
    private const int SocketLevel = 1;
    private const int PeerCredentials = 17;

    private readonly NetworkStream _stream;

    private ServiceLink(NetworkStream stream) => _stream = stream;

    /// <summary>The index of the last call that may have changed the process's state; -1 for none.</summary>
    internal int Changed { get; private set; }

    /// <summary>The index of the call whose answer the process still has; -1 for none.</summary>
    internal int Answered { get; private set; }

    public void Dispose() => _stream.Dispose();

    /// <summary>Connects, and waits until the service is free; null if it does not listen.</summary>
    internal static async Task<ServiceLink?> TryOpenAsync(Workspace service, CancellationToken cancellationToken)
    {
        // The service could replace its socket by a link to one that only the agent may use.
        string name = Path.Combine(Path.GetRelativePath(service.Root, service.WorkingDir), ServiceUse.Socket);
        int descriptor = Libc.Open(Path.Combine(service.Root, name), Libc.PathOnly | Libc.CloseOnExec);
        using SafeFileHandle found = new(descriptor, ownsHandle: descriptor >= 0);
        string path = $"/proc/self/fd/{descriptor}";
        if (descriptor < 0 || FileCalls.RealPath(path) != $"{FileCalls.RealPath(service.Root)}/{name}")
        {
            return null;
        }

        Socket? socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
            ServiceLink link = new(new NetworkStream(socket, ownsSocket: true));
            byte[] greeting = new byte[2 * sizeof(int)];
            await link._stream.ReadExactlyAsync(greeting, cancellationToken);
            link.Changed = BitConverter.ToInt32(greeting);
            link.Answered = BitConverter.ToInt32(greeting, sizeof(int));
            socket = null;
            return link;
        }
        catch (Exception gone) when (gone is SocketException or IOException)
        {
            return null;
        }
        finally
        {
            socket?.Dispose();
        }
    }

    /// <summary>Kills the service's process.</summary>
    internal void Kill()
    {
        byte[] credentials = new byte[3 * sizeof(int)];
        _stream.Socket.GetRawSocketOption(SocketLevel, PeerCredentials, credentials);
        if (BitConverter.ToInt32(credentials) is > 1 and int process)
        {
            _ = Libc.Kill(process, Libc.SignalKill);
        }
    }

    /// <summary>Runs a call, and puts the files that it has written into its folder.</summary>
    /// <returns>Its exit code and its logged value, if it gave that; null if the process has ended.</returns>
    internal async Task<(int ExitCode, byte[]? Answer)?> CallAsync(
        ServiceRequest call, OutputPipe output, OutputPipe error, CancellationToken cancellationToken)
    {
        try
        {
            await SendAsync(call, cancellationToken);
            return await ReceiveAsync(call.Folder, [output, error], cancellationToken);
        }
        catch (Exception gone) when (gone is EndOfStreamException or SocketException
            or IOException { InnerException: SocketException })
        {
            // A process that has only dropped the call would be awaited for ever.
            Kill();
            return null;
        }
    }

    private static async Task CopyAsync(Stream from, OutputPipe to, CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[4096];
        while (await from.ReadAsync(buffer, cancellationToken) is > 0 and int count)
        {
            to.Append(buffer.AsSpan(0, count));
        }
    }

    private async Task SendAsync(ServiceRequest call, CancellationToken cancellationToken)
    {
        string[] files = FolderArchive.EntriesOf(call.Folder);
        byte[] request =
        [
            .. BitConverter.GetBytes(call.Index), .. BitConverter.GetBytes(call.IsChange),
            .. BitConverter.GetBytes(files is not []), .. FunctionHost.RequestOf("", call.Variables),
        ];
        await _stream.WriteAsync(request, cancellationToken);
        await FolderArchive.WriteAsync(call.Folder, files, _stream, cancellationToken);
        _stream.Socket.Shutdown(SocketShutdown.Send);
    }

    private async Task<(int ExitCode, byte[]? Answer)> ReceiveAsync(
        string folder, OutputPipe[] printed, CancellationToken cancellationToken)
    {
        byte[] head = new byte[3 + sizeof(ushort)];
        await _stream.ReadExactlyAsync(head, cancellationToken);
        (bool hasFailed, bool hasFiles, bool hasValue) = (head[0] != 0, head[1] != 0, head[2] != 0);
        byte[] value = new byte[Math.Min(BitConverter.ToUInt16(head, 3), (ushort)LoggedValues.MaxBytes)];
        await _stream.ReadExactlyAsync(value, cancellationToken);
        await using TarReader files = new(_stream, leaveOpen: true);
        while (hasFiles && await files.GetNextEntryAsync(copyData: false, cancellationToken) is { } entry)
        {
            await (entry is { Name: $"{ServiceUse.Printed}1" or $"{ServiceUse.Printed}2", DataStream: { } text }
                ? CopyAsync(text, printed[entry.Name[^1] - '1'], cancellationToken)
                : ExtractAsync(entry, folder, cancellationToken));
        }

        // An archive that is cut between two files looks complete.
        await _stream.ReadExactlyAsync(new byte[hasFiles ? 1 : 0], cancellationToken);
        return (hasFailed ? 1 : 0, hasValue ? value : null);
    }

    // A sandbox has written the archive, so links are left out. An input may be a link to stored content.
    private static async Task ExtractAsync(TarEntry entry, string folder, CancellationToken cancellationToken)
    {
        string name = entry.Name.TrimEnd('/');
        if (entry.EntryType == TarEntryType.Directory)
        {
            Directory.CreateDirectory(SafePath.Prepare(folder, name));
        }
        else if (entry.EntryType is TarEntryType.RegularFile or TarEntryType.V7RegularFile)
        {
            string path = SafePath.Prepare(folder, name);
            File.Delete(path);
            await entry.ExtractToFileAsync(path, overwrite: false, cancellationToken);
            if (new FileInfo(path).Length != entry.Length)
            {
                throw new EndOfStreamException();
            }
        }
    }
}
