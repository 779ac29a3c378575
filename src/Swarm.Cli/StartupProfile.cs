using System.Runtime;

namespace Swarm.Cli;

/// <summary>
/// Lets a second core load and compile the methods that the same command needed last time (multicore JIT). That halves
/// the work of the main thread in <c>swarm campaign list</c>.
/// </summary>
/// <remarks>
/// The runtime overwrites a profile in place, so each process uses a name of its own and renames the result.
/// </remarks>
internal sealed class StartupProfile(string own, string shared) : IDisposable
{
    private const int MaxVerbLength = 16;

    /// <summary>Starts the profile of a client command; null for other commands, or without a writable cache.</summary>
    internal static StartupProfile? Start(string[] args) => args switch
    {
        ["campaign" or "activity" or "data", { Length: > 0 and <= MaxVerbLength } verb, ..]
            when !verb.AsSpan().ContainsAnyExceptInRange('a', 'z') => Start(args[0] + "-" + verb),
        _ => null,
    };

    /// <summary>Starts a profile that is saved when the process exits, which a campaign may do anywhere.</summary>
    internal static void StartUntilExit(string name)
    {
        if (Start(name) is { } profile)
        {
            AppDomain.CurrentDomain.ProcessExit += (_, _) => profile.Dispose();
        }
    }

    /// <summary>Starts a named profile in a cache folder; null unless that is writable.</summary>
    internal static StartupProfile? Start(string name, string? cacheFolder)
    {
        if (cacheFolder is null)
        {
            return null;
        }

        string folder = Path.Combine(cacheFolder, "startup");
        string shared = Path.Combine(folder, name);
        string own = shared + "." + Path.GetRandomFileName();
        try
        {
            Directory.CreateDirectory(folder);
            File.CreateSymbolicLink(own, shared);
            ProfileOptimization.SetProfileRoot(folder);
            ProfileOptimization.StartProfile(Path.GetFileName(own));
            File.Delete(own);
            return new StartupProfile(own, shared);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Saves the profile for the next command.</summary>
    public void Dispose()
    {
        ProfileOptimization.StartProfile(null);
        try
        {
            // The runtime records nothing on a single core.
            if (File.Exists(own))
            {
                File.Move(own, shared, overwrite: true);
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // The next command starts a little more slowly.
        }
    }

    private static StartupProfile? Start(string name) =>
        Start(name, CacheFolder.Of(Environment.GetEnvironmentVariable));
}
