using Swarm.Plugins;

namespace Swarm.Agent.Execution.Isolation;

/// <summary>Selects the container runtime when none is configured.</summary>
public static class ContainerChoice
{
    /// <summary>The usual runtime on personal machines.</summary>
    public const string Podman = "podman";

    /// <summary>The usual runtime on shared clusters.</summary>
    public const string Apptainer = "apptainer";

    /// <summary>The older name that Apptainer also installs.</summary>
    public const string Singularity = "singularity";

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);

    /// <summary>Podman, unless it does not work on this host and Apptainer is installed.</summary>
    public static async ValueTask<string> OfAsync(
        IProcessRunner programs, IReadOnlyDictionary<string, string> environment, CancellationToken cancellationToken)
    {
        // Probe Apptainer first: most hosts have only one runtime, and a missing program fails instantly.
        return await WorksAsync(Apptainer, "--version") && !await WorksAsync(Podman, "info") ? Apptainer : Podman;

        async ValueTask<bool> WorksAsync(string program, string verb) => await programs.RunAsync(
            new ProcessSpec
            {
                FileName = program,
                Arguments = [verb],
                WorkingDirectory = "/",
                Environment = environment,
                TimeLimit = s_limit,
            },
            cancellationToken) is { End: ProcessEnd.Exited, ExitCode: 0 };
    }
}
