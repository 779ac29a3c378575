using System.Text.Json;
using System.Text.Json.Serialization;
using Swarm.Plugins.Map;

namespace Swarm.Plugins.Python;

/// <summary>The file that tells a Python engine which elements of a map to run.</summary>
internal sealed record MapJob(
    string Folder, int Tries, bool MayRepeat, string Journal, Dictionary<int, IReadOnlyList<string>> Elements)
{
    /// <summary>Writes the elements that have not succeeded yet, and returns the path.</summary>
    internal static string Write(ActivityContext context, ElementJournal journal, string path)
    {
        if (context.HasKept(path))
        {
            return path;
        }

        ElementTable table = ElementTable.Read(context.Spec, []);

        // What an earlier attempt left under this name may be a link.
        File.Delete(path);
        using FileStream file = new(path, FileMode.CreateNew);
        MapJob job = new(
            context.WorkingDirectory,
            MapPlugin.NumberOf(context.Spec, "tries", 1),
            MapResumeStore.MayRepeatElement(context.Spec),
            journal.FilePath,
            journal.Open.ToDictionary(
                index => index, IReadOnlyList<string> (index) => table.Fill(context.Arguments, index)));
        JsonSerializer.Serialize(file, job, MapJobJson.Default.MapJob);
        return path;
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(MapJob))]
internal sealed partial class MapJobJson : JsonSerializerContext;
