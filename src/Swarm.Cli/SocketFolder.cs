using System.Net.Sockets;

namespace Swarm.Cli;

/// <summary>Finds places for Unix sockets, whose paths the kernel limits to 107 bytes.</summary>
internal static class SocketFolder
{
    private const string Prefix = "swarm-";

    /// <summary>Whether a socket can be bound at a path, and that path be named in <c>SWARM_AGENT</c>.</summary>
    /// <remarks>A file at that path is removed.</remarks>
    internal static bool CanBind(string path)
    {
        try
        {
            File.Delete(path);
            using Socket probe = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            probe.Bind(new UnixDomainSocketEndPoint(path));
            return !path.Contains(',');
        }
        catch (Exception refused) when (
            refused is SocketException or ArgumentException or IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Creates an owner-only temporary folder and returns the path of a socket in it.</summary>
    /// <exception cref="HostConfigurationException">
    /// Neither <c>TMPDIR</c> nor <c>/tmp</c> can hold a socket.
    /// </exception>
    internal static string CreateFor(string name)
    {
        foreach (string root in new[] { Path.GetTempPath(), "/tmp" }.Where(Directory.Exists))
        {
            string folder = Path.GetFullPath(Path.Combine(root, Prefix + Guid.NewGuid().ToString("N")[..16]));
            try
            {
                OwnerOnly.CreateFolder(folder);
            }
            catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
            {
                continue;
            }

            string socket = Path.Combine(folder, name);
            if (CanBind(socket))
            {
                return socket;
            }

            Remove(socket);
        }

        throw new HostConfigurationException(
            $"No socket can be created in '{Path.GetTempPath()}' or '/tmp'. Set TMPDIR to a writable folder with a "
            + "short path.");
    }

    /// <summary>Removes a socket that <see cref="CreateFor"/> named, with its folder.</summary>
    internal static void Remove(string socket)
    {
        try
        {
            File.Delete(socket);
            Directory.Delete(Path.GetDirectoryName(socket)!);
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            // A restart or a cleaner has emptied the temporary folder.
        }
    }
}
