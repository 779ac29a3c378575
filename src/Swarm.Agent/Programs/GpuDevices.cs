using Swarm.Agent.Configuration;

namespace Swarm.Agent.Programs;

/// <summary>The arguments that let a sandbox or container reach the GPUs of its host.</summary>
internal static class GpuDevices
{
    /// <summary>The control device of NVIDIA's driver.</summary>
    internal const string Nvidia = "/dev/nvidiactl";

    /// <summary>The compute device of AMD's driver.</summary>
    internal const string Amd = "/dev/kfd";

    private const string Render = "/dev/dri";
    private const int MaxNvidiaDevices = 16;

    private static readonly string[] s_cdiFolders = ["/etc/cdi", "/var/run/cdi"];
    private static readonly string[] s_deviceOptions = ["--gpus", "--nv", "--rocm"];
    private static readonly string[] s_deviceNames = ["/dev/nvidia", "/gpu=", Amd, Render];
    private static readonly string[] s_podmanNvidia = ["--device", "nvidia.com/gpu=all"];
    private static readonly string[] s_podmanAmd = ["--device", Amd, "--device", Render];

    /// <summary>For bubblewrap, which skips devices that the host lacks.</summary>
    internal static IEnumerable<string> ForSandbox(Resources needs) => needs.Gpus == 0 ? []
        : Enumerable.Range(0, MaxNvidiaDevices).Select(number => $"/dev/nvidia{number}")
            .Concat([Nvidia, "/dev/nvidia-uvm", "/dev/nvidia-uvm-tools", "/dev/nvidia-caps", Amd, Render])
            .SelectMany(device => new[] { "--dev-bind-try", device, device });

    /// <summary>For podman, which needs a CDI specification for NVIDIA's devices.</summary>
    internal static IEnumerable<string> ForPodman(Resources needs, ExecutionOptions options) =>
        !IsOurs(needs, options) ? []
        : File.Exists(Nvidia) ? HasNvidiaCdi() ? s_podmanNvidia : []
        : File.Exists(Amd) ? s_podmanAmd : [];

    /// <summary>For Apptainer.</summary>
    internal static IEnumerable<string> ForApptainer(Resources needs, ExecutionOptions options) =>
        !IsOurs(needs, options) ? [] : File.Exists(Nvidia) ? ["--nv"] : File.Exists(Amd) ? ["--rocm"] : [];

    /// <summary>
    /// <see cref="ForPodman"/> as shell lines that set <c>$swarm_gpus</c> on the node of a batch job. The agent's own
    /// host is usually a login node without GPUs.
    /// </summary>
    internal static string ScriptForPodman(Resources needs, ExecutionOptions options) => Script(
        needs,
        options,
        $"for swarm_cdi in {string.Join(' ', s_cdiFolders.Select(folder => $"{folder}/nvidia*"))}; do "
            + $"[ -e \"$swarm_cdi\" ] && swarm_gpus='{string.Join(' ', s_podmanNvidia)}'; done",
        $"swarm_gpus='{string.Join(' ', s_podmanAmd)}'");

    /// <summary>The same for <see cref="ForApptainer"/>.</summary>
    internal static string ScriptForApptainer(Resources needs, ExecutionOptions options) =>
        Script(needs, options, "swarm_gpus=--nv", "swarm_gpus=--rocm");

    private static string Script(Resources needs, ExecutionOptions options, string nvidia, string amd) =>
        !IsOurs(needs, options) ? "swarm_gpus=" : $"""
            swarm_gpus=
            if [ -e {Nvidia} ]; then {nvidia}
            elif [ -e {Amd} ]; then {amd}; fi
            """;

    // A site that passes GPUs in execution.containerRun keeps its own way. Other devices, such as InfiniBand, do not
    // count.
    private static bool IsOurs(Resources needs, ExecutionOptions options) => needs.Gpus > 0
        && !options.ContainerRun.Any(given =>
            s_deviceOptions.Any(one => given.StartsWith(one, StringComparison.Ordinal))
            || s_deviceNames.Any(one => given.Contains(one, StringComparison.Ordinal)));

    private static bool HasNvidiaCdi() =>
        s_cdiFolders.Any(folder => Directory.Exists(folder) && Directory.EnumerateFiles(folder, "nvidia*").Any());
}
