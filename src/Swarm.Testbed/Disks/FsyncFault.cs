namespace Swarm.Testbed;

/// <summary>Makes the <c>fsync</c> calls of one process slow or fail, through strace.</summary>
internal static class FsyncFault
{
    /// <summary>Fails every call with EIO.</summary>
    internal const string Failure = "error=EIO";

    /// <summary>Delays every call.</summary>
    internal static string Delay(TimeSpan delay) => $"delay_enter={(long)delay.TotalMicroseconds}";

    /// <summary>A wrapper command that execs a program with the fault.</summary>
    internal static string[] Prefix(string fault) =>
        [Strace, "-D", "-f", "--seccomp-bpf", "-qq", "-o", "/dev/null", .. Injection(fault), "--"];

    /// <summary>A command that injects the fault into a running process, and logs each call, until it ends.</summary>
    internal static string[] Attach(int processId, string fault, string log) =>
        [Strace, "-f", "-qq", "-o", log, .. Injection(fault), "-p", $"{processId}"];

    private static string Strace => SystemTool.Find("strace") ?? "strace";

    private static string[] Injection(string fault) =>
        ["-e", "trace=fsync,fdatasync", "-e", $"inject=fsync,fdatasync:{fault}"];
}
