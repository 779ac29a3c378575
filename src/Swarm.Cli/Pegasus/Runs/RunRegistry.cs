namespace Swarm.Cli.Pegasus.Runs;

/// <summary>The submit directories of the user's running workflows, by their ids.</summary>
internal sealed class RunRegistry(CommandContext context)
{
    // No agent's name starts with a dot.
    private readonly string _folder = Path.Combine(context.Locator.StateRoot, ".pegasus");

    internal IEnumerable<SubmitFolder> All => !Directory.Exists(_folder) ? []
        : Directory.GetFiles(_folder)
            .Select(file => Guid.TryParse(Path.GetFileName(file), out Guid id) ? Find(id) : null)
            .OfType<SubmitFolder>().Distinct().OrderBy(folder => folder.Path, StringComparer.Ordinal);

    internal void Add(Guid id, SubmitFolder folder)
    {
        OwnerOnly.CreateFolder(context.Locator.StateRoot);
        OwnerOnly.CreateFolder(_folder);
        SubmitFolder.Replace(FileOf(id), folder.Path);
    }

    internal void Remove(Guid id)
    {
        if (File.Exists(FileOf(id)))
        {
            File.Delete(FileOf(id));
        }
    }

    /// <summary>The directory of a workflow; null if it has ended or was deleted.</summary>
    internal SubmitFolder? Find(Guid id)
    {
        try
        {
            return new SubmitFolder(File.ReadAllText(FileOf(id))) is { IsPlanned: true } folder ? folder : null;
        }
        catch (Exception ended) when (ended is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    private string FileOf(Guid id) => Path.Combine(_folder, $"{id}");
}
