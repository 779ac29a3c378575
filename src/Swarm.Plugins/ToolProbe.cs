using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>Finds the site's tools. This runs at agent startup, so most tools are only located, not run.</summary>
internal static class ToolProbe
{
    private const int MaxLength = 60;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

    /// <summary>A program's path on PATH; null if it is not found.</summary>
    internal static string? Find(PluginSite? site, string program) =>
        site?.Environment.GetValueOrDefault("PATH", "").Split(':')
            .Select(folder => Path.Combine(folder, program))
            .FirstOrDefault(File.Exists);

    /// <summary>
    /// Runs a program and returns its first line of output; null if it is missing, fails or times out.
    /// </summary>
    internal static async ValueTask<string?> RunAsync(
        PluginSite? site, string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        if (site is null)
        {
            return null;
        }

        ProcessResult result = await site.Processes.RunAsync(
            new ProcessSpec
            {
                FileName = program,
                Arguments = arguments,
                WorkingDirectory = "/",
                Environment = site.Environment,
                TimeLimit = s_timeout,
            },
            cancellationToken);
        string line = $"{result.OutputTail}\n{result.ErrorTail}".Trim().Split('\n')[0];
        return result is { End: ProcessEnd.Exited, ExitCode: 0 } ? Printable.Of(line, MaxLength) : null;
    }
}
