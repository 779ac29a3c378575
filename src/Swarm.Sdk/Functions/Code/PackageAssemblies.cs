using System.Reflection;
using System.Text.Json;

namespace Swarm.Sdk.Functions.Code;

/// <summary>Lists the assemblies of a program's packages, because a library may load one by its name alone.</summary>
internal static class PackageAssemblies
{
    /// <summary>Those in its <c>deps.json</c>, without what only Swarm's own libraries need.</summary>
    internal static IEnumerable<AssemblyName> Of(Assembly program)
    {
        if (Path.ChangeExtension(program.Location, ".deps.json") is var file && !File.Exists(file))
        {
            return [];
        }

        JsonElement all = JsonElement.Parse(File.ReadAllBytes(file));
        JsonProperty[] libraries = [.. all.GetProperty("targets").EnumerateObject().Last().Value.EnumerateObject()];
        ILookup<string, JsonElement> byName =
            libraries.ToLookup(one => one.Name.Split('/')[0], one => one.Value, StringComparer.OrdinalIgnoreCase);

        // The program comes first. The list grows while it is read.
        List<JsonElement> used = [libraries[0].Value];
        HashSet<string> seen = new(StringComparer.OrdinalIgnoreCase);
        for (int i = 0; i < used.Count; i++)
        {
            used.AddRange(NamesIn(used[i], "dependencies")
                .Where(name => !name.StartsWith("Swarm.", StringComparison.Ordinal) && seen.Add(name))
                .SelectMany(name => byName[name]));
        }

        return from library in used
               from path in NamesIn(library, "runtime").Concat(NamesIn(library, "runtimeTargets"))
               where path.EndsWith(".dll", StringComparison.Ordinal)
               select new AssemblyName { Name = Path.GetFileNameWithoutExtension(path) };
    }

    private static IEnumerable<string> NamesIn(JsonElement library, string section) =>
        library.TryGetProperty(section, out JsonElement entries)
            ? entries.EnumerateObject().Select(entry => entry.Name) : [];
}
