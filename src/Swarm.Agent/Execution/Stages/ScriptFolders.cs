using System.Text;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Execution.Stages;

/// <summary>
/// Makes paths such as <c>@outputdir/x</c> work in a script of any language, by links in the working directory. Only a
/// name that the activity mentions gets one, because <c>*</c> would match it.
/// </summary>
internal sealed class ScriptFolders(StagedInputs inputs)
{
    private const int MaxScripts = 256;
    private const int MaxScriptBytes = 256 << 10;

    private static readonly string[] s_scriptTypes = [".sh", ".bash", ".py", ".R", ".r", ".pl", ".jl", ".rb", ".awk"];

    private Workspace Workspace => inputs.Layout.Workspace;

    private ActivitySpec Spec => Workspace.Order.Spec;

    /// <exception cref="SwarmException">The disk is full.</exception>
    internal void Provide(CancellationToken cancellationToken)
    {
        if (!Workspace.IsCreated || Spec.Arguments.Count == 0 || Spec.Plugin == Expansion.Plugin)
        {
            return;
        }

        try
        {
            string text = string.Join('\n', Words().Concat(Scripts()));
            foreach (string name in FolderLinks.Names.Where(name => text.Contains(name, StringComparison.Ordinal)))
            {
                // A relative link is also right in a worker's copy of the workspace.
                string link = Workspace.PathOf(name);
                if (!Path.Exists(link) && !Workspace.Outputs.Any(place => place.WorkPath == link))
                {
                    File.CreateSymbolicLink(
                        link, Path.GetRelativePath(Workspace.WorkingDir, Workspace.Locate(name).Folder));
                }
            }

            if (text.Contains("@agentdir/", StringComparison.Ordinal))
            {
                CopyMentionedInputs(text, cancellationToken);
            }
        }
        catch (IOException failure)
        {
            throw DiskFailure.Of(failure, Workspace.Root);
        }
    }

    // The arguments and variables as the program gets them.
    private IEnumerable<string> Words()
    {
        IEnumerable<string> arguments = Spec.Arguments.Where(word => word.Contains('@'));
        if (!Spec.Options.ContainsKey(Placeholders.ShellOption) && Spec.Arguments.Any(word => word.Contains('@')))
        {
            arguments = arguments.Select(new ArgumentExpansion(Workspace, inputs.Locations).Expand);
        }

        return arguments.Concat(Spec.Environment.Values.Where(value => value.Contains('@')));
    }

    // Programs and scripts that are inputs of their own come before those in folders.
    private IEnumerable<string> Scripts() => inputs.Plans.OrderBy(files => files.Count > 1).SelectMany(files => files)
        .Where(file => file is { IsDirectory: false, SizeBytes: <= MaxScriptBytes }
            && (file.Executable || s_scriptTypes.Any(type => file.Target.EndsWith(type, StringComparison.Ordinal))))
        .Take(MaxScripts).Select(file => inputs.Layout.SourceOf(file.Target)).Where(File.Exists)
        .Select(path => Encoding.UTF8.GetString(File.ReadAllBytes(path)))
        .Where(text => text.Contains('@') && !text.Contains('\0'));

    // Copies, because 'find' and 'tar' do not follow a link, and a hard link would bypass a read-only mount.
    private void CopyMentionedInputs(string text, CancellationToken cancellationToken)
    {
        PreparedFolders folders = new(Workspace.AgentDir);
        foreach ((ActivityInput input, IReadOnlyList<PlannedFile> files) in Spec.Inputs.Zip(inputs.Plans))
        {
            foreach (PlannedFile file in files)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (AgentDirPaths.Of(Workspace, input, file.Target) is { } path
                    && text.Contains($"@agentdir/{path.Split('/')[0]}", StringComparison.Ordinal)
                    && folders.Prepare(path) is var target && !Path.Exists(target))
                {
                    Copy(file, target);
                }
            }
        }
    }

    private void Copy(PlannedFile file, string target)
    {
        if (file.IsDirectory)
        {
            Directory.CreateDirectory(target);
            return;
        }

        File.Copy(inputs.Layout.SourceOf(file.Target), target);
        File.SetUnixFileMode(target, File.GetUnixFileMode(target) | UnixFileMode.UserWrite);
    }
}
