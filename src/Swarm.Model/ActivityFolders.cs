using System.Globalization;

namespace Swarm.Model;

/// <summary>The paths of an activity's folders and outputs below <c>@agentdir</c>.</summary>
internal static class ActivityFolders
{
    /// <summary>
    /// The variable that counts the inputs, at the start of an activity's list, which its author named by such a path.
    /// </summary>
    internal const string PathInputsVariable = "SWARM_PATH_INPUTS";

    /// <summary>The value of <see cref="PathInputsVariable"/>. The outputs that those read remain results.</summary>
    internal static int CountPathInputs(ActivitySpec spec) => int.TryParse(
        spec.Environment.GetValueOrDefault(PathInputsVariable), CultureInfo.InvariantCulture, out int count)
        ? count : 0;

    internal static string WorkingDirOf(ActivitySpec spec) =>
        spec.WorkingDirectory is DataRef.Folder folder ? folder.Path : Slug.Of(spec.Name);

    internal static string OutputDirOf(ActivitySpec spec) => spec.OutputDirectory switch
    {
        DataRef.Folder { Root: NamedFolder.AgentDir } named => named.Path,
        DataRef.Folder named => RefPath.Join(WorkingDirOf(spec), named.Path),
        DataRef.Relative relative => RefPath.Join(WorkingDirOf(spec), relative.Path),
        _ => WorkingDirOf(spec),
    };

    /// <summary>The path at which an activity writes an output.</summary>
    internal static string PathOf(ActivitySpec spec, DataRef output) => output switch
    {
        DataRef.Folder { Root: NamedFolder.AgentDir } named => named.Path,
        DataRef.Folder { Root: NamedFolder.WorkingDir } named => RefPath.Join(WorkingDirOf(spec), named.Path),
        DataRef.Folder named => RefPath.Join(OutputDirOf(spec), named.Path),
        DataRef.Relative relative => RefPath.Join(OutputDirOf(spec), relative.Path),
        _ => RefPath.Join(OutputDirOf(spec), output.BaseName),
    };
}
