namespace Swarm.Agent.Staging.Outputs;

/// <summary>
/// Gives lost outputs their earlier manifest if they are made again with the same content. The log has only the digest
/// of a long manifest, which also covers the write order, so all their readers would otherwise run again.
/// </summary>
internal static class RemadeOutputs
{
    /// <summary>The files in their earlier write order, if nothing else differs.</summary>
    internal static async Task<IReadOnlyList<OutputFile>> AsBeforeAsync(
        IReadOnlyList<OutputFile> files, OutputManifest? earlier, Func<Digest, Task<IReadOnlyList<OutputFile>>> read)
    {
        if (earlier is not { Files: null } || earlier.Count != files.Count
            || earlier.TotalBytes != files.Sum(file => file.SizeBytes)
            || earlier.Digest == OutputManifest.Of(files).Digest)
        {
            return files;
        }

        try
        {
            Dictionary<OutputFile, OutputFile> before = (await read(earlier.Digest)).ToDictionary(Unranked);
            return files.Select(Unranked).All(before.ContainsKey)
                ? [.. files.Select(file => before[Unranked(file)])] : files;
        }
        catch (SwarmException lost) when (lost.Code == ErrorCode.InputMissing)
        {
            return files;
        }
    }

    private static OutputFile Unranked(OutputFile file) => file with { WriteOrder = 0 };
}
