using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>Maps the error output of ssh, rsync and sftp to an error code and a remedy.</summary>
internal static class ToolFailure
{
    /// <summary>What rrsync prints while another transfer holds its lock.</summary>
    internal const string RrsyncBusy = "Another instance of rrsync is already accessing";

    private const int MaxQuotedLength = 240;
    private const string NoKey = "Permission denied (publickey";
    private const string DaemonBusy = "max connections";
    private const string FullDisk = "the destination disk is full or over quota: free some space there";

    // Order matters: a tool prints the cause first, and the lost connection afterwards.
    private static readonly (string Output, ErrorCode Code, string Remedy)[] s_knownErrors =
    [
        ("Host key verification failed", ErrorCode.PeerRefused,
            "the host's key is unknown or has changed: ask its operator, then correct the agent's "
            + "known_hosts (movers.ssh.knownHostsFile)"),
        (NoKey, ErrorCode.PeerRefused,
            "the host accepts none of this agent's keys: add the public key there, or name another with "
            + "movers.ssh.keyFile"),
        ("Permission denied, please try again", ErrorCode.PeerRefused, "the host requires a password; use a key"),
        ("auth failed on module", ErrorCode.PeerRefused,
            "the rsync daemon rejected the password: see movers.rsyncPasswordFile"),
        (RrsyncBusy, ErrorCode.PeerUnreachable, "another transfer holds rrsync's lock: add -no-lock to its command"),
        ("-only server is not allowed", ErrorCode.PeerRefused, "the key's rrsync command forbids this direction"),
        ("has been disabled on this server", ErrorCode.PeerRefused, "the key's rrsync command forbids an option"),
        ("Unknown module", ErrorCode.InputMissing, "the rsync daemon has no such module"),
        ("remote command not found", ErrorCode.CannotStart, "rsync is missing on the host: install it"),
        ("rsync: command not found", ErrorCode.CannotStart, "rsync is missing on the host: install it"),
        ("rsync: not found", ErrorCode.CannotStart, "rsync is missing on the host: install it"),
        ("unknown option", ErrorCode.CannotStart, "the local or remote rsync is too old: sending needs 3.2.3 or later"),
        ("protocol version mismatch", ErrorCode.CannotStart, "the remote login prints extra output, or its rsync "
            + "is too old"),
        ("Connection refused", ErrorCode.PeerUnreachable,
            "the connection was refused: check that the service is running"),
        ("Could not resolve", ErrorCode.PeerUnreachable, "the host name cannot be resolved"),
        ("timed out", ErrorCode.PeerUnreachable, "the connection to the host timed out"),
        ("No route to host", ErrorCode.PeerUnreachable, "the host cannot be reached from here"),
        ("Network is unreachable", ErrorCode.PeerUnreachable, "the host cannot be reached from here"),
        ("No such file or directory", ErrorCode.InputMissing, "check that the path exists"),
        ("not found.", ErrorCode.InputMissing, "check that the path exists"),
        ("\" not found", ErrorCode.InputMissing, "check that the path exists"),
        ("Permission denied", ErrorCode.PeerRefused, "the remote user lacks permission"),
        ("No space left on device", ErrorCode.TransferFailed, FullDisk),
        ("Disk quota exceeded", ErrorCode.TransferFailed, FullDisk),

        // This is all that sftp reports of a full disk.
        ("write remote", ErrorCode.TransferFailed, FullDisk),
        ("Couldn't write to remote file", ErrorCode.TransferFailed, FullDisk),
        ("read only", ErrorCode.PeerRefused, "this rsync module is read-only"),
        ("write only", ErrorCode.PeerRefused, "this rsync module is write-only"),
        (DaemonBusy, ErrorCode.PeerUnreachable, "the rsync daemon is busy"),
    ];

    // What the tools print when a host goes down or sheds connections.
    private static readonly string[] s_disconnections =
        ["Connection reset", "Connection closed by", "closed by remote host", "not responding", "io timeout"];

    private static readonly string[] s_removals = ["remote delete", "Couldn't delete file"];

    /// <summary>The error for a truncated listing, which would give an activity only part of its input.</summary>
    internal static SwarmException OfTruncatedListing(string who) => new(
        ErrorCode.TransferFailed,
        $"{who}: the file listing was truncated: free space in the agent's fabric.root, or raise "
        + "execution.maxLogBytes");

    /// <summary>The error for a tool that failed, or whose listing was truncated.</summary>
    internal static SwarmException Of(ProcessResult result, string tool, DataRef.Uri remote)
    {
        string place = Printable.Of(remote.ToString());
        if (result.End == ProcessEnd.NotStarted)
        {
            return new SwarmException(ErrorCode.CannotStart, $"'{place}': {result.ErrorTail}");
        }

        if (result is { End: ProcessEnd.Exited, ExitCode: 0 })
        {
            return OfTruncatedListing($"'{place}'");
        }

        // Ignore the error that there was no partial upload to remove; sftp words it in two ways.
        string[] lines =
        [
            .. result.ErrorTail.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Where(line => !s_removals.Any(pattern => line.StartsWith(pattern, StringComparison.Ordinal))),
        ];
        string how = result.End == ProcessEnd.Exited ? $"exit code {result.ExitCode}" : $"signal {result.ExitCode}";
        foreach ((string pattern, ErrorCode code, string remedy) in s_knownErrors)
        {
            if (Array.Find(lines, line => line.Contains(pattern, StringComparison.Ordinal)) is { } line)
            {
                return new SwarmException(code, $"'{place}': {remedy} ({tool}: {Printable.Of(line, MaxQuotedLength)})")
                {
                    Facts = StatusFacts.Of(pattern == NoKey ? StatusCause.AccessDenied : StatusCause.None),
                    Outage = remedy == FullDisk || pattern is RrsyncBusy or DaemonBusy ? Outage.BusyServer : null,
                };
            }
        }

        string last = lines.Length > 0 ? Printable.Of(lines[0], MaxQuotedLength) : "no error output";
        return new SwarmException(ErrorCode.TransferFailed, $"'{place}': {tool} ended with {how}: {last}")
        {
            Outage = s_disconnections.Any(words => result.ErrorTail.Contains(words, StringComparison.Ordinal))
                ? Outage.SilentServer : null,
        };
    }
}
