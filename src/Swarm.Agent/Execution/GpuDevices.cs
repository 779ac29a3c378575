namespace Swarm.Agent.Execution;

/// <summary>The arguments that let a sandbox or container reach the GPUs of this host.</summary>
internal static class GpuDevices
{
    /// <summary>The control device of NVIDIA's driver.</summary>
    internal const string Nvidia = "/dev/nvidiactl";

    /// <summary>The compute device of AMD's driver.</summary>
    internal const string Amd = "/dev/kfd";

    private const string Render = "/dev/dri";
    private const int MaxNvidiaDevices = 16;

    private static readonly string[] s_cdiFolders = ["/etc/cdi", "/var/run/cdi"];
    private static readonly string[] s_deviceOptions = ["--device", "--gpus", "--nv", "--rocm"];

    /// <summary>For bubblewrap, which skips devices that the host lacks.</summary>
    internal static IEnumerable<string> ForSandbox(Resources needs) => needs.Gpus == 0 ? []
        : Enumerable.Range(0, MaxNvidiaDevices).Select(number => $"/dev/nvidia{number}")
            .Concat([Nvidia, "/dev/nvidia-uvm", "/dev/nvidia-uvm-tools", "/dev/nvidia-caps", Amd, Render])
            .SelectMany(device => new[] { "--dev-bind-try", device, device });

    /// <summary>For podman, which needs a CDI specification for NVIDIA's devices.</summary>
    internal static IEnumerable<string> ForPodman(Resources needs, ExecutionOptions options) =>
        !IsOurs(needs, options) ? []
        : File.Exists(Nvidia) ? HasNvidiaCdi() ? ["--device", "nvidia.com/gpu=all"] : []
        : File.Exists(Amd) ? ["--device", Amd, "--device", Render] : [];

    /// <summary>For Apptainer.</summary>
    internal static IEnumerable<string> ForApptainer(Resources needs, ExecutionOptions options) =>
        !IsOurs(needs, options) ? [] : File.Exists(Nvidia) ? ["--nv"] : File.Exists(Amd) ? ["--rocm"] : [];

    // A site that passes devices in execution.containerRun keeps its own way.
    private static bool IsOurs(Resources needs, ExecutionOptions options) => needs.Gpus > 0
        && !options.ContainerRun.Any(
            given => s_deviceOptions.Any(one => given.StartsWith(one, StringComparison.Ordinal)));

    private static bool HasNvidiaCdi() =>
        s_cdiFolders.Any(folder => Directory.Exists(folder) && Directory.EnumerateFiles(folder, "nvidia*").Any());
}
