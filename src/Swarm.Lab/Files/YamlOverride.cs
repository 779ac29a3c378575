using Swarm.Formats.Yaml;

namespace Swarm.Lab.Files;

/// <summary>Replaces values of a document by their paths, such as <c>agents.count</c> or <c>faults.0.at</c>.</summary>
internal static class YamlOverride
{
    /// <summary>
    /// A copy of a document with the value at an entry's path replaced. Missing mappings are created.
    /// </summary>
    internal static YamlSection With(this YamlSection root, YamlEntry change) =>
        root.With(change.Key.Split('.'), change);

    internal static YamlSection With(this YamlSection root, string[] path, YamlEntry change)
    {
        // 'agents: 3' is short for 'agents: {count: 3}'.
        if (path is ["agents", _] && root.Take("agents") is { Items: null, Entries: null, IsNull: false } count)
        {
            List<YamlEntry> group = [new("count", count.Line, count)];
            root = root.With(new YamlEntry("agents", count.Line, new YamlValue(count.Line, group)));
        }

        YamlValue document = new(1, root.All.ToList());
        YamlValue? changed = path.Length > YamlReader.MaxDepth ? null : Replace(document, path, change);
        if (changed is null)
        {
            root.File.Diagnostics.Error(
                root.File.At(change.Line),
                $"the file has no place {Diagnostics.Quote(change.Key)}",
                "write a path of keys and of list positions from 0, such as agents.count or faults.0.at");
        }

        return YamlSection.Of(changed ?? document, "", root.File)!;
    }

    private static YamlValue? Replace(YamlValue value, string[] path, YamlEntry change)
    {
        if (path is not [string key, .. string[] rest])
        {
            return change.Value;
        }

        if (value.Items is { } items)
        {
            return int.TryParse(key, out int index) && index >= 0 && index < items.Count
                && Replace(items[index], rest, change) is { } item
                ? value with { Content = items.Select((old, i) => i == index ? item : old).ToList() }
                : null;
        }

        // A position in a list that the file lacks is not the key of a new mapping.
        if (value.IsNull && int.TryParse(key, out _))
        {
            return null;
        }

        List<YamlEntry>? entries = value.IsNull ? [] : value.Entries?.ToList();
        int at = entries is null ? -1 : YamlSection.IndexOf(entries, key);
        if (entries is null
            || Replace(
                at < 0 ? new(change.Line, "") { IsNull = true } : entries[at].Value, rest, change) is not { } inner)
        {
            return null;
        }

        if (at < 0)
        {
            entries.Add(new YamlEntry(key, change.Line, inner));
        }
        else
        {
            entries[at] = new YamlEntry(key, rest.Length == 0 ? change.Line : entries[at].Line, inner);
        }

        return new YamlValue(value.Line, entries);
    }
}
