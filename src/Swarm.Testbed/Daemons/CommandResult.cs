using System.Text.Json;

namespace Swarm.Testbed;

/// <summary>The exit code, standard output and standard error of a command.</summary>
internal sealed record CommandResult(int ExitCode, string Output, string Error)
{
    /// <summary>Standard output parsed as JSON.</summary>
    internal JsonElement Json => JsonElement.Parse(Output);
}
