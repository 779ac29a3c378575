using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Execution.Environments;

/// <summary>Adapts an attempt's variables to a batch job, which runs on another host than the agent.</summary>
internal static class JobEnvironment
{
    /// <summary>The text of a file for <c>BASH_ENV</c> that defines <c>module</c> and <c>ml</c>.</summary>
    /// <returns>Null if this host has no module system.</returns>
    /// <remarks>The system is set up at the first call, so a script that loads no module is not affected.</remarks>
    internal static string? ModuleCommandOf(ExecutionOptions options) =>
        EnvironmentTools.FindModuleSetup(options) is not { } setup ? null : $$"""
            declare -F module >/dev/null && return
            swarm_with_modules() {
              local - swarm_path=$PATH swarm_setup={{JobEnclosure.Quote(setup)}}
              local swarm_folders={{JobEnclosure.Quote(string.Join(':', options.Modules.Paths))}}
              set +eu
              unset -f module ml
            {{Activation.ModuleSetup}}
              "$@"
            }
            module() { swarm_with_modules module "$@"; }
            ml() { swarm_with_modules ml "$@"; }

            """;

    /// <summary>Writes that file into a workspace.</summary>
    /// <returns>Its path; null if the agent has no module system.</returns>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal static string? WriteModuleCommand(Workspace workspace, ExecutionOptions options)
    {
        if (ModuleCommandOf(options) is not { } text)
        {
            return null;
        }

        string path = Path.Combine(workspace.Root, "module.bash");
        try
        {
            File.WriteAllText(path, text);
            return path;
        }
        catch (IOException failure)
        {
            throw DiskFailure.Of(failure, path);
        }
    }

    /// <summary>The variables without the agent's own <c>TMPDIR</c>, because sites give each job one.</summary>
    /// <param name="variables">Those that a program on the agent's host would get.</param>
    /// <param name="spec">The activity.</param>
    /// <param name="options">The agent's settings.</param>
    /// <param name="moduleCommand">The file of <see cref="WriteModuleCommand"/>; null for none.</param>
    internal static Dictionary<string, string> Of(
        IReadOnlyDictionary<string, string> variables,
        ActivitySpec spec,
        ExecutionOptions options,
        string? moduleCommand)
    {
        const string Temporary = RunEnvironment.TemporaryVariable;
        Dictionary<string, string> adapted = new(variables, StringComparer.Ordinal);
        if (!spec.Environment.ContainsKey(Temporary) && !options.PassEnvironment.Contains(Temporary))
        {
            adapted.Remove(Temporary);
        }

        if (moduleCommand is not null)
        {
            adapted.TryAdd("BASH_ENV", moduleCommand);
        }

        return adapted;
    }
}
