using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;
using Swarm.Plugins.Python;

namespace Swarm.Agent.Execution.Recreation;

/// <summary>
/// Provides each part of one attempt's software in its recorded version, or else as declared, or else not at all.
/// </summary>
internal sealed class SoftwareRecreator(
    ProcessRunner runner,
    AgentFolders folders,
    Workspace workspace,
    RecordedSoftware recorded,
    DataOwner user,
    Action<string> note)
{
    private static readonly TimeSpan s_probeLimit = TimeSpan.FromMinutes(5);

    private readonly KnownServers _servers = new(folders, runner.Time);
    private readonly List<string> _warnings = [];
    private bool _isComplete = true;

    private ActivitySpec Spec => workspace.Order.Spec;

    internal async Task<RecreatedSoftware> RunAsync(AgentId agent, CancellationToken cancellationToken)
    {
        Container? container = !EnvironmentOptions.HasContainer(Spec) ? null : await TryAsync(
            "container", recorded.ImageDigest is not null, isPinned => LoadImageAsync(isPinned, cancellationToken));
        Dictionary<string, string> variables = new(
            new RunEnvironment(runner.Options, agent).Of(workspace, 1, [], await ActivateAsync(cancellationToken)));
        List<string> python = Spec.Plugin != "python" ? []
            : container is null && !await HasPythonAsync(new(variables), cancellationToken)
                ? [PythonEnvironment.DefaultInterpreter]
            : PythonEnvironment.Activate(Spec, workspace.WorkingDir, variables);
        List<string> passed = [.. RunEnvironment.PassedNames(runner.Options)];

        // A script in a batch job or on a worker can load modules itself.
        if (container is null && Spec.Plugin is not ("python" or "function")
            && JobEnvironment.WriteModuleCommand(workspace, runner.Options) is { } moduleCommand)
        {
            variables.TryAdd("BASH_ENV", moduleCommand);
            passed.AddRange(RunEnvironment.ModuleSettings);
        }

        return new RecreatedSoftware
        {
            Variables = variables.Where(one => !IsOfHost(one.Key, one.Value)).ToDictionary(),
            HostVariables = passed,
            Launcher = [.. python.SkipLast(1)],
            Interpreter = [.. python.TakeLast(1)],
            ContainerScript = container?.InteractiveScript(),
            IsComplete = _isComplete,
            Warnings = _warnings,
        };

        bool IsOfHost(string name, string value) => (container is not null && Container.IsDefinedByImage(name))
            || (passed.Contains(name) && !Spec.Environment.ContainsKey(name)
                && value == Environment.GetEnvironmentVariable(name));
    }

    private async Task<T?> TryAsync<T>(string part, bool hasPins, Func<bool, Task<T>> provide)
        where T : class
    {
        try
        {
            return await provide(hasPins);
        }
        catch (SwarmException failure)
        {
            string reason = failure.Message.ReplaceLineEndings(" | ").TrimEnd('.');
            if (!hasPins)
            {
                _isComplete = false;
                _warnings.Add($"its {part} is not reproduced: {reason}");
                return null;
            }

            T? declared = await TryAsync(part, hasPins: false, provide);
            if (declared is not null)
            {
                _warnings.Add($"its {part} is as declared, because the recorded version is not available: {reason}");
            }

            return declared;
        }
    }

    private async Task<Dictionary<string, string>?> ActivateAsync(CancellationToken cancellationToken)
    {
        CondaPrefix? conda = !EnvironmentOptions.HasConda(Spec) ? null : await TryAsync(
            "conda environment", recorded.Packages.Length > 0, isPinned => BuildAsync(isPinned, cancellationToken));
        string[] declared = EnvironmentOptions.WordsOf(Spec, EnvironmentOptions.Modules);
        string[] pinned = Array.ConvertAll(declared, recorded.VersionOf);
        Dictionary<string, string>? variables = declared.Length == 0 ? null : await TryAsync(
            "list of modules", !pinned.SequenceEqual(declared), isPinned => LoadAsync(isPinned ? pinned : declared));
        Compare("conda packages", recorded.Packages, conda?.Packages);
        Compare("modules", recorded.Modules, variables?.GetValueOrDefault("LOADEDMODULES")?.Split(':'));
        return variables is null && conda is not null
            ? await TryAsync("conda environment", hasPins: false, _ => LoadAsync([])) : variables;

        Task<Dictionary<string, string>> LoadAsync(string[] modules) => folders.InScratchAsync(
            scratch => Activation.RunAsync(runner, modules, conda, null, scratch, cancellationToken));
    }

    private void Compare(string kind, string[] then, IEnumerable<string>? now)
    {
        if (string.Join(' ', then.Except(now ?? then)) is [_, ..] absent)
        {
            _warnings.Add($"these {kind} of the attempt differ or are missing here: {Printable.Of(absent, 500)}");
        }
    }

    private async Task<CondaPrefix> BuildAsync(bool isPinned, CancellationToken cancellationToken)
    {
        string[] packages = EnvironmentOptions.WordsOf(Spec, EnvironmentOptions.CondaPackages);
        CondaRequest request = packages.Length > 0 ? CondaRequest.Of(packages, runner.Options.Conda)
            : CondaRequest.OfFile(
                await File.ReadAllTextAsync(PathOf(EnvironmentOptions.CondaFileOf(Spec)), cancellationToken),
                runner.Options.Conda);
        using CondaBuilder builder = new(runner, folders, _servers);
        return await builder.GetAsync(
            request.For(Spec, runner.Options.Conda) with { Pins = isPinned ? recorded.Packages : [] },
            () =>
            {
                note($"Building its conda environment {(isPinned ? "with the recorded versions" : "as declared")}");
                return ValueTask.CompletedTask;
            },
            cancellationToken);
    }

    private Task<Container> LoadImageAsync(bool isPinned, CancellationToken cancellationToken) =>
        folders.InScratchAsync(async scratch =>
        {
            DataRef? file = CommonOptions.ImageOf(Spec);
            ImageName? name = ImageName.Parse(Spec.Options.GetValueOrDefault(EnvironmentOptions.Image, ""));
            string archive = name is null ? PathOf(Spec.Inputs.FirstOrDefault(input => input.Ref == file))
                : await PullAsync(
                    isPinned ? name with { Digest = recorded.ImageDigest } : name, scratch, cancellationToken);
            note("Loading its image");
            StagedInput image = new(new DataRef.Relative("image"), [archive]);
            Container container =
                await Container.ChooseAsync(runner, new InputLayout(workspace, []), image, cancellationToken);
            return await container.PrepareAsync(cancellationToken) is { } reason
                ? throw new SwarmException(ErrorCode.CannotStart, reason) : container;
        });

    private async Task<string> PullAsync(ImageName image, string scratch, CancellationToken cancellationToken)
    {
        note($"Pulling {image}");
        string blobs =
            await new RegistryClient(runner, _servers, image, user).PullAsync(image, scratch, cancellationToken);
        string archive = Path.Combine(scratch, "image.tar");
        await RegistryImages.WriteArchiveAsync(
            ImageManifest.Parse(await File.ReadAllBytesAsync(Path.Combine(blobs, "manifest.json"), cancellationToken)),
            digest => File.OpenRead(Path.Combine(blobs, digest.ToString())),
            archive,
            cancellationToken);
        return archive;
    }

    private async Task<bool> HasPythonAsync(Dictionary<string, string> variables, CancellationToken cancellationToken)
    {
        List<string> command = PythonEnvironment.Activate(Spec, workspace.WorkingDir, variables);
        ProcessSpec probe = new()
        {
            FileName = command[0],
            Arguments = [.. command.Skip(1), "--version"],
            WorkingDirectory = workspace.WorkingDir,
            Environment = variables,
            TimeLimit = s_probeLimit,
        };
        return await TryAsync("Python environment", hasPins: false, async _ =>
        {
            ProcessResult result = await runner.RunAsync(probe, cancellationToken);
            EnvironmentTools.Require(result, "its Python does not start; create that environment on this machine");
            return result;
        }) is not null;
    }

    private string PathOf(ActivityInput? input) => input is not null && File.Exists(workspace.PathOf(input.Name))
        ? workspace.PathOf(input.Name)
        : throw new SwarmException(ErrorCode.InputMissing, "its file is missing; restore it, and repeat the command");
}
