using Swarm.Agent.Platform;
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
    public static ValueTask<string> OfAsync(
        IProcessRunner programs,
        IReadOnlyDictionary<string, string> environment,
        CancellationToken cancellationToken) => OfAsync(programs, environment, null, cancellationToken);

    /// <summary>Whether a file is a SIF image, which podman cannot load.</summary>
    internal static bool IsSif(string? image)
    {
        const int LaunchLineBytes = 32;
        ReadOnlySpan<byte> magic = "SIF_MAGIC"u8;
        if (image is null || FileCalls.Stat(image, follow: true) is not { IsFile: true })
        {
            return false;
        }

        try
        {
            using FileStream file = File.OpenRead(image);
            Span<byte> header = stackalloc byte[LaunchLineBytes + magic.Length];
            return file.ReadAtLeast(header, header.Length, throwOnEndOfStream: false) == header.Length
                && header[LaunchLineBytes..].SequenceEqual(magic);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            // Loading the image reports that.
            return false;
        }
    }

    /// <summary>The same, but an installed runtime that can run an image comes first.</summary>
    internal static async ValueTask<string> OfAsync(
        IProcessRunner programs,
        IReadOnlyDictionary<string, string> environment,
        string? image,
        CancellationToken cancellationToken)
    {
        if (IsSif(image))
        {
            return await WorksAsync(Apptainer, "--version") ? Apptainer
                : await WorksAsync(Singularity, "--version") ? Singularity : Podman;
        }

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
