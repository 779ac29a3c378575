using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;
using Swarm.Plugins.Function;

namespace Swarm.Agent.Execution.Executors;

/// <summary>What the programs of an attempt are given, at any place.</summary>
/// <param name="Hidden">The paths that a sandbox hides.</param>
internal sealed record ProgramSetup(InputLayout Layout, IReadOnlyList<string> Hidden)
{
    /// <summary>The name of an image beside the work folders, where programs cannot replace it.</summary>
    internal const string ImageFile = "image";

    private const string InputFile = "stdin";

    internal Workspace Workspace => Layout.Workspace;

    /// <summary>The staged files.</summary>
    internal IEnumerable<PlannedFile> Files { get; init; } = [];

    /// <summary>The secrets that they get.</summary>
    internal AttemptSecrets Secrets { get; init; } = AttemptSecrets.None;

    /// <summary>The archive of their registry image; null for none.</summary>
    internal StagedInput? PulledImage { get; init; }

    /// <summary>The folder of their conda environment, which a sandbox has to show; null for none.</summary>
    internal string? CondaFolder { get; init; }

    /// <summary>The read-only mounts of their sandbox.</summary>
    internal IEnumerable<InputMount> SandboxMounts => Layout.Mounts.Concat(
        BundledRuntime.FoldersFor(Workspace.Order.Spec).Append(CondaFolder).OfType<string>()
            .Select(folder => new InputMount(folder, folder)));

    /// <summary>The image of their container; null if it is missing.</summary>
    internal StagedInput? ImageAmong(IReadOnlyList<StagedInput> inputs)
    {
        DataRef? named = CommonOptions.ImageOf(Workspace.Order.Spec);
        return PulledImage ?? inputs.FirstOrDefault(input => input.Ref == named);
    }

    /// <summary>
    /// Gives the file for standard input a name that no program can replace by a symbolic link, because it is opened
    /// outside the sandbox.
    /// </summary>
    /// <returns>Its path; null if the programs read none.</returns>
    /// <exception cref="SwarmException">It is not a file.</exception>
    internal string? SetStandardInputAside(IReadOnlyList<StagedInput> inputs)
    {
        if (inputs.Count == 0 || Workspace.Order.Spec.StandardInput is not { } name)
        {
            return null;
        }

        string aside = Path.Combine(Workspace.Root, InputFile);
        if (Workspace.Order.IsAdopted && File.Exists(aside))
        {
            return aside;
        }

        string source = Layout.SourceOf(name);
        if (!File.Exists(source))
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"its standard input '{Printable.Of(name)}' is a folder or was not written; name one file");
        }

        bool isInWorkspace = source == Workspace.PathOf(name);
        if (isInWorkspace && !FileCalls.TryLink(source, aside))
        {
            File.Copy(source, aside);
        }

        return isInWorkspace ? aside : source;
    }

    /// <summary>Why they cannot get the container or sandbox that they ask for; null if they can.</summary>
    internal PluginOutcome? CheckIsolation(IReadOnlyList<StagedInput> inputs, ExecutionOptions options)
    {
        ActivitySpec spec = Workspace.Order.Spec;
        if (EnvironmentOptions.HasContainer(spec))
        {
            string image = spec.Options.GetValueOrDefault(CommonOptions.Container, "");
            return ImageAmong(inputs) is null
                ? new PluginOutcome(ErrorCode.PluginRefused, Container.DescribeMissing(image)) : null;
        }

        return options.Sandbox == SandboxUse.Never && NeedsSandbox(options)
            ? new PluginOutcome(
                ErrorCode.CannotStart,
                $"{GetIsolationReason(options) ?? "it asks for a sandbox"}, and this agent has execution.sandbox: "
                + "never")
            : null;
    }

    /// <summary>Whether they get a sandbox unless they have a container.</summary>
    internal bool NeedsSandbox(ExecutionOptions options) =>
        GetIsolationReason(options) is not null || Workspace.Order.Spec.Options.ContainsKey(CommonOptions.Sandbox);

    /// <summary>Why they must be isolated whatever they ask for; null if they need not.</summary>
    internal string? GetIsolationReason(ExecutionOptions options) =>
        RequiredIsolation.GetReason(Workspace.Order.Owner, options);
}
