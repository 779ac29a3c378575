using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>The files of the submitting machine.</summary>
internal interface ILocalFiles
{
    /// <summary>The references of the added files, with their digests, by their paths on that machine.</summary>
    IReadOnlyDictionary<string, DataRef> Added { get; }

    /// <summary>Makes a file available to activities.</summary>
    /// <param name="fullPath">Its path on the submitting machine.</param>
    /// <param name="name">The name that activities will give it.</param>
    /// <param name="problem">Why it is not available, to follow its path in a message.</param>
    /// <returns>Its reference, with its digest; null if it is not available.</returns>
    DataRef? Add(string fullPath, string name, out string problem);

    /// <summary>The path at which the importer can read an added file; null if it cannot.</summary>
    string? PathOf(DataRef reference);
}
