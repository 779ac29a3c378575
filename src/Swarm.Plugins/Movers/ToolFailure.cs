using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>Turns what ssh, rsync and sftp say when they fail into a code and a remedy.</summary>
internal static class ToolFailure
{
    /// <summary>What rrsync prints while another transfer holds its lock.</summary>
    internal const string RrsyncBusy = "Another instance of rrsync is already accessing";

    private const int MaxSaidLength = 240;
    private const string FullDisk = "the disk that it goes to is full, or takes no more of this user: free some there";

    // In this order: a tool that lost its connection says so after it said why.
    private static readonly (string Said, ErrorCode Code, string Remedy)[] s_meanings =
    [
        ("Host key verification failed", ErrorCode.PeerRefused,
            "the host does not show the key that is known for it: ask its operator, then correct the agent's "
            + "known_hosts (movers.ssh.knownHostsFile)"),
        ("Permission denied (publickey", ErrorCode.PeerRefused,
            "the host takes none of this agent's keys: add the public key there, or name another with "
            + "movers.ssh.keyFile"),
        ("Permission denied, please try again", ErrorCode.PeerRefused, "the host wants a password; use a key"),
        ("auth failed on module", ErrorCode.PeerRefused,
            "the rsync daemon wants another password: see movers.rsyncPasswordFile"),
        (RrsyncBusy, ErrorCode.PeerUnreachable, "another transfer holds rrsync's lock: add -no-lock to its command"),
        ("-only server is not allowed", ErrorCode.PeerRefused, "the key's rrsync command forbids this direction"),
        ("has been disabled on this server", ErrorCode.PeerRefused, "the key's rrsync command forbids an option"),
        ("Unknown module", ErrorCode.InputMissing, "the rsync daemon has no such module"),
        ("remote command not found", ErrorCode.CannotStart, "rsync is missing there: install it"),
        ("rsync: command not found", ErrorCode.CannotStart, "rsync is missing there: install it"),
        ("rsync: not found", ErrorCode.CannotStart, "rsync is missing there: install it"),
        ("unknown option", ErrorCode.CannotStart, "rsync is too old, here or there: 3.2.3 and later can send"),
        ("protocol version mismatch", ErrorCode.CannotStart, "the login there says something of its own, or its rsync "
            + "is too old"),
        ("Connection refused", ErrorCode.PeerUnreachable, "nobody listens there: see that its service runs"),
        ("Could not resolve", ErrorCode.PeerUnreachable, "no host has this name"),
        ("timed out", ErrorCode.PeerUnreachable, "the host does not answer in time"),
        ("No route to host", ErrorCode.PeerUnreachable, "the host cannot be reached from here"),
        ("Network is unreachable", ErrorCode.PeerUnreachable, "the host cannot be reached from here"),
        ("No such file or directory", ErrorCode.InputMissing, "see that it is there"),
        ("not found.", ErrorCode.InputMissing, "see that it is there"),
        ("Permission denied", ErrorCode.PeerRefused, "the user of the login there may not do this"),
        ("No space left on device", ErrorCode.TransferFailed, FullDisk),
        ("Disk quota exceeded", ErrorCode.TransferFailed, FullDisk),

        // All that sftp is told of a disk that takes no more.
        ("write remote", ErrorCode.TransferFailed, FullDisk),
        ("Couldn't write to remote file", ErrorCode.TransferFailed, FullDisk),
        ("read only", ErrorCode.PeerRefused, "the rsync daemon lets nobody write to this module"),
    ];

    private static readonly string[] s_removals = ["remote delete", "Couldn't delete file"];

    /// <summary>The failure of a list that lacks files: without them an activity would work on a part.</summary>
    internal static SwarmException OfCutList(string who) => new(
        ErrorCode.TransferFailed,
        $"{who}: the list of its files could not be kept whole: free space in '{Path.GetTempPath()}', or raise "
        + "execution.maxLogBytes");

    /// <summary>The failure of a tool that ended otherwise than well, or whose list could not be kept whole.</summary>
    internal static SwarmException Of(ProcessResult result, string tool, DataRef.Uri remote)
    {
        string place = Printable.Of(remote.ToString());
        if (result.End == ProcessEnd.NotStarted)
        {
            return new SwarmException(ErrorCode.CannotStart, $"'{place}': {result.ErrorTail}");
        }

        if (result is { End: ProcessEnd.Exited, ExitCode: 0 })
        {
            return OfCutList($"'{place}'");
        }

        // That an earlier upload left nothing to remove is no reason; sftp says it in two ways.
        string[] lines =
        [
            .. result.ErrorTail.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Where(line => !s_removals.Any(said => line.StartsWith(said, StringComparison.Ordinal))),
        ];
        string how = result.End == ProcessEnd.Exited ? $"exit code {result.ExitCode}" : $"signal {result.ExitCode}";
        foreach ((string said, ErrorCode code, string remedy) in s_meanings)
        {
            if (Array.Find(lines, line => line.Contains(said, StringComparison.Ordinal)) is { } line)
            {
                return new SwarmException(code, $"'{place}': {remedy} ({tool}: {Printable.Of(line, MaxSaidLength)})");
            }
        }

        string last = lines.Length > 0 ? Printable.Of(lines[0], MaxSaidLength) : "no word";
        return new SwarmException(ErrorCode.TransferFailed, $"'{place}': {tool} ended with {how}: {last}");
    }
}
