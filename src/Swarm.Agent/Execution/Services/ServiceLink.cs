using System.Formats.Tar;
using System.Net.Sockets;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Execution.Spawning;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;

namespace Swarm.Agent.Execution.Services;

/// <summary>
/// The connection for one call of a service. Files and printed output travel as tar archives, so the service's sandbox
/// needs no mounts (docs/design/services.md).
/// </summary>
internal sealed class ServiceLink : IDisposable
{
    private const int HeadBytes = 3 + (2 * sizeof(long)) + sizeof(ushort);

    private readonly NetworkStream _stream;

    private ServiceLink(NetworkStream stream) => _stream = stream;

    /// <summary>
    /// The index of the last call that may have changed the state which this call sees, or has seen if the process has
    /// its answer already; -1 for none.
    /// </summary>
    internal int Changed { get; private set; }

    public void Dispose() => _stream.Dispose();

    /// <summary>Connects, and waits until the service is free; null if it does not answer.</summary>
    internal static async Task<ServiceLink?> TryOpenAsync(
        IServicePlace place, RunOrder call, CancellationToken cancellationToken)
    {
        Socket? socket = await place.TryConnectAsync(cancellationToken);
        if (socket is null)
        {
            return null;
        }

        try
        {
            ServiceLink link = new(new NetworkStream(socket, ownsSocket: true));
            byte[] greeting =
                [.. BitConverter.GetBytes(call.Activity.Index), .. BitConverter.GetBytes(call.Attempt.Number)];
            await link._stream.WriteAsync(greeting, cancellationToken);
            await link._stream.ReadExactlyAsync(greeting.AsMemory(0, sizeof(int)), cancellationToken);
            (link.Changed, socket) = (BitConverter.ToInt32(greeting), null);
            return link;
        }
        catch (IOException)
        {
            return null;
        }
        finally
        {
            socket?.Dispose();
        }
    }

    /// <summary>Runs the call, and puts the files that it has written into its folder.</summary>
    /// <returns>Null if the connection has ended.</returns>
    internal async Task<ServiceAnswer?> CallAsync(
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
            .. BitConverter.GetBytes(call.FirstOpen), .. BitConverter.GetBytes(call.IsChange),
            .. BitConverter.GetBytes(files is not []), .. FunctionHost.RequestOf("", call.Variables),
        ];
        await _stream.WriteAsync(request, cancellationToken);
        await FolderArchive.WriteAsync(call.Folder, files, _stream, cancellationToken);
        _stream.Socket.Shutdown(SocketShutdown.Send);
    }

    private async Task<ServiceAnswer> ReceiveAsync(
        string folder, OutputPipe[] printed, CancellationToken cancellationToken)
    {
        byte[] head = new byte[HeadBytes];
        await _stream.ReadExactlyAsync(head, cancellationToken);
        using BinaryReader fields = new(new MemoryStream(head));
        (bool hasFailed, bool hasFiles) = (fields.ReadBoolean(), fields.ReadBoolean());
        ProgramUsage usage = new(Math.Max(0, fields.ReadInt64()), Math.Max(0, fields.ReadInt64()));
        bool hasValue = fields.ReadBoolean();
        byte[] value = new byte[Math.Min(fields.ReadUInt16(), (ushort)LoggedValues.MaxBytes)];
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
        return new(hasFailed, hasValue ? value : null, usage);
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
