using System.Formats.Tar;
using System.IO.Compression;
using Swarm.Lab.Nodes;
using Swarm.Sdk;

namespace Swarm.Lab.Backends.Daemons;

/// <summary>The only command that runs on a host. Everything else travels as JSON on its standard input.</summary>
internal static class SshCommand
{
    // The arguments are the folder, the installed program and the size of the package on standard input. It is one
    // line, because the login shell may be csh.
    private const string Script =
        "set -e; [ -z \"$1\" ] || export TMPDIR=\"$1\"; [ -z \"$2\" ] || exec \"$2\" lab node; "
        + "d=$(mktemp -d \"${TMPDIR:-/tmp}/swarm-program-XXXXXX\"); finish() { rm -rf \"$d\"; }; "
        + "trap finish EXIT; trap exit HUP INT TERM PIPE; head -c \"$3\" | tar -xzf - -C \"$d\"; "
        + "if [ -e \"$d/libhostfxr.so\" ]; then \"$d/swarm\" lab node; else dotnet \"$d/swarm.dll\" lab node; fi";

    /// <summary>The command line that starts a node on a host.</summary>
    internal static string[] Of(Inventory inventory, InventoryHost host, long packageBytes) =>
    [
        SystemTool.Find("ssh") ?? "ssh", "-T",
        .. inventory.SshConfig is { } config ? ["-F", config] : (string[])[],
        .. inventory.Identity is { } key ? ["-i", key, "-o", "IdentitiesOnly=yes"] : (string[])[],
        .. inventory.KnownHosts is { } known ? ["-o", $"UserKnownHostsFile=\"{known}\""] : (string[])[],
        .. host.Port is { } port ? ["-p", $"{port}"] : (string[])[],
        .. ((string[])
        [
            "BatchMode=yes", "ClearAllForwardings=yes", "ForwardAgent=no", "ForwardX11=no", "ControlPath=none",
            "ConnectTimeout=30", "ServerAliveInterval=15", "ServerAliveCountMax=4",
        ]).SelectMany(option => new[] { "-o", option }),
        "--", host.Ssh,
        ShellWords.Join(["sh", "-c", Script, "sh", inventory.Folder ?? "", inventory.Program ?? "", $"{packageBytes}"]),
    ];

    /// <summary>Packs this program and its broker into a temporary file, which closing deletes.</summary>
    internal static async Task<FileStream> PackAsync(CancellationToken cancellationToken)
    {
        FileStream file = new(
            Path.GetTempFileName(), FileMode.Open, FileAccess.ReadWrite, FileShare.Read, 0, FileOptions.DeleteOnClose);
        try
        {
            await using GZipStream zip = new(file, CompressionLevel.Fastest, leaveOpen: true);
            await using TarWriter tar = new(zip, TarEntryFormat.Gnu, leaveOpen: true);
            string folder = AppContext.BaseDirectory;
            foreach (string path in Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories))
            {
                await AddAsync(tar, path, Path.GetRelativePath(folder, path), cancellationToken);
            }

            if (ThisProgram.Broker is { } broker)
            {
                await AddAsync(tar, broker, "nats-server", cancellationToken);
            }
        }
        catch
        {
            await file.DisposeAsync();
            throw;
        }

        return file;
    }

    // By content, because a file may be a link.
    private static async Task AddAsync(TarWriter tar, string path, string name, CancellationToken cancellationToken)
    {
        await using FileStream content = File.OpenRead(path);
        await tar.WriteEntryAsync(
            new GnuTarEntry(TarEntryType.RegularFile, name)
            {
                DataStream = content,
                Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute,
                ModificationTime = DateTimeOffset.UnixEpoch.AddDays(1),
            },
            cancellationToken);
    }
}
