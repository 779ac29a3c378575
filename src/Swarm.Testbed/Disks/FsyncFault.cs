namespace Swarm.Testbed;

/// <summary>Makes the disk operations of one process slow or fail, through strace.</summary>
internal static class FsyncFault
{
    private const string Syncs = "fsync,fdatasync";

    // An agent rarely syncs, but each attempt creates folders and renames or links its outputs.
    private const string Changes = Syncs + ",?mkdir,mkdirat,?rename,?renameat,renameat2,?link,linkat";

    /// <summary>Fails every call with EIO.</summary>
    internal const string Failure = "error=EIO";

    /// <summary>Delays every call.</summary>
    internal static string Delay(TimeSpan delay) => $"delay_enter={(long)delay.TotalMicroseconds}";

    /// <summary>A wrapper command that execs a program whose <c>fsync</c> calls have the fault.</summary>
    internal static string[] Prefix(string fault) =>
        [Strace, "-D", "-f", "--seccomp-bpf", "-qq", "-o", "/dev/null", .. Injection(Syncs, fault), "--"];

    /// <summary>
    /// A command that injects the fault into a running process until the command ends, also for calls that create,
    /// rename and link. It logs each call.
    /// </summary>
    internal static string[] Attach(int processId, string fault, string log) =>
        [Strace, "-f", "-qq", "-o", log, .. Injection(Changes, fault), "-p", $"{processId}"];

    private static string Strace => SystemTool.Find("strace") ?? "strace";

    private static string[] Injection(string calls, string fault) =>
        ["-e", $"trace={calls}", "-e", $"inject={calls}:{fault}"];
}
