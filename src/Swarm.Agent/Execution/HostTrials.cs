using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Plugins;

namespace Swarm.Agent.Execution;

/// <summary>
/// Starts a shell with the agent's own launcher and variables: directly, in a sandbox or in a container. Each trial
/// returns why it failed, or null.
/// </summary>
public sealed class HostTrials(ExecutionOptions options, TimeProvider time)
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);
    private static readonly string[] s_shell = ["/bin/sh", "-c", ":"];
    private static readonly string[] s_systemFolders = ["/usr", "/bin", "/lib", "/lib64"];

    /// <summary>Starts a program.</summary>
    public Task<string?> ProgramAsync(CancellationToken cancellationToken) => RunAsync(_ => [], cancellationToken);

    /// <summary>Makes the namespaces and mounts of a sandbox.</summary>
    public async Task<string?> SandboxAsync(CancellationToken cancellationToken)
    {
        string? why = await RunAsync(_ => Sandbox.TrialCommand(options), cancellationToken);
        return SandboxHint.For(why ?? "") is { } hint ? $"{why} ({hint})" : why;
    }

    /// <summary>Starts a container that has the host's programs, and so needs no image.</summary>
    public async Task<string?> ContainerAsync(string runtime, CancellationToken cancellationToken)
    {
        string command = JobEnclosure.Quote([runtime, .. options.Containers.Skip(1)]);
        string check = $"exec >&2; set -- {command}\n{PodmanImageLoader.RefuseDocker}";
        return await RunAsync(_ => ["/bin/sh", "-c", check], cancellationToken)
            ?? await StartContainerAsync(runtime, cancellationToken);
    }

    private Task<string?> StartContainerAsync(string runtime, CancellationToken cancellationToken) => RunAsync(
        folder =>
        {
            string root = Path.Combine(folder, "image");
            string[] shown = [.. s_systemFolders.Where(Directory.Exists)];
            Array.ForEach([.. shown, "/dev", "/proc", "/sys", "/tmp"], path => Directory.CreateDirectory(root + path));
            IEnumerable<string> Mounts(string flag) => shown.SelectMany(path => new[] { flag, $"{path}:{path}:ro" });
            string[] arguments = Path.GetFileName(runtime) is ContainerChoice.Apptainer or ContainerChoice.Singularity
                ? ["--silent", "exec", "--containall", .. Mounts("--bind"), .. options.ContainerRun]
                :
                [
                    "run", "--rm", "--network", "host", "--security-opt", "label=disable", .. Mounts("--volume"),
                    .. options.ContainerRun, "--rootfs",
                ];
            return [runtime, .. options.Containers.Skip(1), .. arguments, root];
        },
        cancellationToken);

    private async Task<string?> RunAsync(Func<string, string[]> prefix, CancellationToken cancellationToken)
    {
        string folder = Directory.CreateTempSubdirectory("swarm-doctor-").FullName;
        try
        {
            string[] command = [.. prefix(folder), .. s_shell];
            using PidRegistry records = new(new AgentFolders(folder));
            using ProcessRunner runner = new(options with { MemoryLimits = MemoryLimits.Off }, records, time);
            ProcessSpec process = new()
            {
                FileName = command[0],
                Arguments = command[1..],
                WorkingDirectory = "/",
                Environment = RunEnvironment.Read(options, []),
                TimeLimit = s_limit,
            };
            ProcessResult result = await runner.RunAsync(process, cancellationToken);
            return result is { End: ProcessEnd.Exited, ExitCode: 0 } ? null
                : result.End == ProcessEnd.TimedOut ? $"it did not end within {s_limit.TotalSeconds} s"
                : result.ErrorTail.Trim().Split('\n')[^1] is { Length: > 0 } last ? Printable.Of(last, 300)
                : $"it ended with code {result.ExitCode}";
        }
        catch (Exception failure) when (failure is IOException or SwarmException or EntryPointNotFoundException)
        {
            return Printable.Of(failure.Message, 300);
        }
        finally
        {
            FolderRemoval.Remove(folder);
        }
    }
}
