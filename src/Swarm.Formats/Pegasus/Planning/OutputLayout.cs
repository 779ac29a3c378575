using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Declares files with logical names as the outputs of an activity.</summary>
/// <remarks>
/// A manifest names an output by its base name. With <paramref name="byFolder"/>, the top-level folders are declared
/// instead, so the manifest has the logical names and two files can share a base name.
/// </remarks>
internal readonly struct OutputLayout(IReadOnlyList<FileUse> files, bool byFolder)
{
    internal IReadOnlyList<FileUse> Files => files;

    /// <summary>The files that are only part of a declared folder.</summary>
    internal IEnumerable<FileUse> InFolders => byFolder ? files.Where(file => file.Lfn.Contains('/')) : [];

    /// <summary>Declares each file by itself, if the base names allow that.</summary>
    internal static OutputLayout Of(IReadOnlyList<FileUse> files) => new(
        files, files.Count > 1 && files.DistinctBy(file => RefPath.BaseName(file.Lfn)).Count() < files.Count);

    /// <summary>The path of a file in the manifest.</summary>
    internal string PathOf(string lfn) => byFolder ? lfn : RefPath.BaseName(lfn);

    /// <summary>The activity with these outputs and their metadata.</summary>
    internal ActivitySpec ApplyTo(ActivitySpec activity, Position at, Diagnostics diagnostics)
    {
        OutputLayout layout = this;
        FileMetadata[] metadata =
        [
            .. files.Where(file => file.Metadata.Count > 0).Select(file =>
                new FileMetadata(layout.PathOf(file.Lfn), MetadataReader.Limit(file.Metadata, at, diagnostics))),
        ];
        if (metadata.Length > MetadataLimits.MaxOutputs)
        {
            diagnostics.Note(at, $"metadata beyond {MetadataLimits.MaxOutputs} outputs of a job is ignored");
        }

        return activity with
        {
            Outputs = Declare(files),
            OptionalOutputs = Declare(files.Where(file => file.IsOptional)),
            OutputMetadata =
                metadata.Length > MetadataLimits.MaxOutputs ? metadata[..MetadataLimits.MaxOutputs] : metadata,
        };
    }

    private static DataRef ReferenceTo(string path) =>
        path[0] == '@' ? new DataRef.Folder(NamedFolder.WorkingDir, path) : new DataRef.Relative(path);

    private DataRef[] Declare(IEnumerable<FileUse> some) => byFolder
        ? [.. some.Select(file => file.Lfn.Split('/')[0]).Distinct().Select(ReferenceTo)]
        : [.. some.Select(file => ReferenceTo(file.Lfn))];
}
