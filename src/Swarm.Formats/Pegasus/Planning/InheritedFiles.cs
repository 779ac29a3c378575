using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>
/// The files of the submitting machine as an agent sees them: only those that came with the campaign.
/// </summary>
/// <param name="folder">The working directory of the importing activity.</param>
/// <param name="bundled">Their references with digests, by their paths on that machine.</param>
/// <param name="staged">The paths of the files that the importing activity has as inputs.</param>
internal sealed class InheritedFiles(
    string folder, IReadOnlyDictionary<string, DataRef> bundled, IReadOnlyDictionary<DataRef, string> staged)
    : ILocalFiles
{
    /// <summary>The only folder of the agent in which the importer may read.</summary>
    internal string Folder => folder;

    /// <inheritdoc/>
    public IReadOnlyDictionary<string, DataRef> Added => bundled;

    /// <inheritdoc/>
    public DataRef? Add(string fullPath, string name, out string problem)
    {
        DataRef? found = bundled.GetValueOrDefault(fullPath);
        problem = found is not null ? ""
            : "was not sent with the campaign, because no catalog of the outer workflow has it (if the agents have "
                + $"it, add its folder to the property {PegasusTerms.GeneratedReads})";
        return found;
    }

    /// <inheritdoc/>
    public string? PathOf(DataRef reference) => staged.GetValueOrDefault(reference);
}
