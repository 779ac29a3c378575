namespace Swarm.Formats.Pegasus.Outputs;

/// <summary>Where the submitting machine saves the staged-out files of a campaign.</summary>
/// <param name="Workflows">The workflow, and then its sub-workflows.</param>
/// <param name="Activities">The index of the workflow of each activity that belongs to a sub-workflow.</param>
internal sealed record OutputPlan(List<WorkflowOutputs> Workflows, Dictionary<string, int> Activities)
{
    private const int MaxNamed = 3;

    /// <summary>The names that several workflows give to their own files.</summary>
    public HashSet<string> Ambiguous { get; init; } = [];

    private IEnumerable<string> Folders => Workflows.SelectMany(workflow => workflow.Folders.Concat(
        workflow.Places.Values.SelectMany(places => places).Select(FolderOf))).Distinct();

    /// <summary>Whether a place is a URL, to which an agent uploads the file, rather than a full path.</summary>
    internal static bool IsUrl(string place) => !place.StartsWith('/');

    /// <summary>The full paths of an activity's file.</summary>
    internal IEnumerable<string> PlacesOf(string activity, string name) =>
        WorkflowOf(activity).PlacesOf(name).Where(place => !IsUrl(place));

    /// <summary>Whether the output replica catalog lists an activity's file.</summary>
    internal bool IsRegistered(string activity, string name) => !Ambiguous.Contains(name)
        && WorkflowOf(activity) is var own && !own.Unregistered.Contains(name) && own.Known?.Contains(name) != false;

    /// <summary>The first few folders, for a message.</summary>
    internal string Describe() =>
        string.Join(", ", Folders.Take(MaxNamed)) + (Folders.Skip(MaxNamed).Any() ? " and others" : "");

    /// <summary>Creates the folders, so that a run does not fail after hours of work.</summary>
    /// <exception cref="IOException">One cannot be written.</exception>
    internal void CreateFolders()
    {
        foreach (string folder in Folders.Where(place => !IsUrl(place)))
        {
            try
            {
                Directory.CreateDirectory(folder);
                File.Create(Path.Combine(folder, $".{Guid.NewGuid():N}"), 1, FileOptions.DeleteOnClose).Dispose();
            }
            catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
            {
                throw new IOException(
                    $"Outputs cannot be saved in '{folder}'. Make it a writable folder, or choose another with "
                    + "--output-dir, the site's storage directory or the output mapper.",
                    refused);
            }
        }
    }

    /// <summary>The workflow of an activity. A generated one's name begins with that of its join and a dot.</summary>
    internal WorkflowOutputs WorkflowOf(string activity)
    {
        for (int end = activity.Length; end > 0; end = activity.LastIndexOf('.', end - 1))
        {
            if (Activities.TryGetValue(activity[..end], out int index))
            {
                return Workflows[index];
            }
        }

        return Workflows[0];
    }

    private static string FolderOf(string place) => place[..Math.Max(1, place.LastIndexOf('/'))];
}
