using System.Text.Json;
using Swarm.Plugins.Map;

namespace Swarm.Plugins.Python;

/// <summary>The file that tells a Python engine which elements of a map to run.</summary>
internal static class MapJob
{
    /// <summary>Writes the elements that have not succeeded yet, and returns the path.</summary>
    internal static string Write(ActivityContext context, ElementJournal journal, string path)
    {
        ElementTable table = ElementTable.Read(context.Spec, []);

        // What an earlier attempt left under this name may be a link.
        File.Delete(path);
        using FileStream file = new(path, FileMode.CreateNew);
        JsonSerializer.Serialize(file, new
        {
            folder = context.WorkingDirectory,
            tries = MapPlugin.NumberOf(context.Spec, "tries", 1),
            journal = journal.FilePath,
            elements = journal.Open.ToDictionary(index => index, index => table.Fill(context.Arguments, index)),
        });
        return path;
    }
}
