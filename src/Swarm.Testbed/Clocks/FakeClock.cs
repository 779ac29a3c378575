namespace Swarm.Testbed;

/// <summary>Skews the wall clock of one process with libfaketime. The host's clock is not changed.</summary>
internal static class FakeClock
{
    /// <summary>The path of libfaketime, or null if it is not installed.</summary>
    internal static string? Library { get; } = ((string[])["/usr/lib", "/usr/lib64"]).Where(Directory.Exists)
        .SelectMany(folder => Directory.EnumerateFiles(
            folder,
            "libfaketime.so.1",
            new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 2, IgnoreInaccessible = true }))
        .FirstOrDefault();

    /// <summary>The environment of a process that rereads its offset, such as <c>+30</c>, every second.</summary>
    internal static KeyValuePair<string, string?>[] Variables(string offsetFile) =>
    [
        new("LD_PRELOAD", Library),
        new("FAKETIME_TIMESTAMP_FILE", offsetFile),
        new("FAKETIME_CACHE_DURATION", "1"),
        new("FAKETIME_DONT_FAKE_MONOTONIC", "1"),
    ];
}
