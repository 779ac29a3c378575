namespace Swarm.Formats.Pegasus.Outputs;

/// <summary>The places of the staged-out files of one workflow or sub-workflow.</summary>
/// <param name="Folders">The folders that receive a file under its logical name, unless it has places.</param>
/// <param name="Places">The full paths of the other files, by their logical names.</param>
/// <param name="Unregistered">The files that the output replica catalog leaves out.</param>
internal sealed record WorkflowOutputs(
    IReadOnlyList<string> Folders, Dictionary<string, string[]> Places, HashSet<string> Unregistered)
{
    /// <summary>For a generated workflow, the only files that the catalog may list; otherwise null.</summary>
    public HashSet<string>? Known { get; init; }

    /// <summary>The full paths of a file, which can also be part of an output that is a folder.</summary>
    internal IEnumerable<string> PlacesOf(string name)
    {
        for (int end = name.Length; end > 0; end = name.LastIndexOf('/', end - 1))
        {
            if (Places.TryGetValue(name[..end], out string[]? places))
            {
                return places.Select(place => place + name[end..]);
            }
        }

        return Folders.Select(folder => Path.Combine(folder, name));
    }

    /// <summary>Gives a file further places.</summary>
    internal void Add(string name, IEnumerable<string> places) => Places[name] = [.. PlacesOf(name).Union(places)];
}
