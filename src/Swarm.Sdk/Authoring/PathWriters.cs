namespace Swarm.Sdk.Authoring;

/// <summary>Finds the upstream activities that write at, above or below a path of the campaign's folder.</summary>
internal sealed class PathWriters
{
    private readonly ActivitySpec[] _scope;
    private readonly (PathWriters Writers, int Generator)? _outer;
    private readonly ILookup<string, int> _named;
    private readonly ILookup<string, (int Index, Write Write)> _at;
    private readonly ILookup<string, (int Index, Write Write)> _below;

    /// <param name="scope">The activities of a campaign or a body. The caller may add dependencies to them.</param>
    /// <param name="outer">For a body, the scope around it and its generator there.</param>
    internal PathWriters(ActivitySpec[] scope, (PathWriters Writers, int Generator)? outer)
    {
        (_scope, _outer) = (scope, outer);
        _named = scope.Index().ToLookup(one => one.Item.Name, one => one.Index);
        (int Index, Write Write)[] all = [.. scope.SelectMany((spec, i) => WritesOf(spec).Select(write => (i, write)))];
        _at = all.ToLookup(one => one.Write.Path);
        _below = all.SelectMany(one => RefPath.WithFolders(one.Write.Path).Skip(1), Tuple.Create)
            .ToLookup(pair => pair.Item2, pair => pair.Item1);
    }

    /// <summary>The writers that a reader waits for, or else those that were added before it.</summary>
    internal Write[] Find(int reader, string path) =>
        Find(reader, path, isOrdered: true, isInBody: false) is [_, ..] found
            ? found : Find(reader, path, isOrdered: false, isInBody: false);

    /// <summary>Whether a writer is in this scope, and not around it.</summary>
    internal bool IsHere(Write write) => _named.Contains(write.Writer.Name);

    /// <summary>The names of the activities that one waits for, at any distance.</summary>
    internal HashSet<string> UpstreamOf(string name)
    {
        if (_outer is { } around && !_named.Contains(name))
        {
            return around.Writers.UpstreamOf(name);
        }

        HashSet<string> seen = _outer is var (outer, generator) ? outer.UpstreamOf(outer._scope[generator].Name) : [];
        Stack<string> open = new([name]);
        while (open.TryPop(out string? next))
        {
            foreach (string parent in _named[next].SelectMany(i => _scope[i].Dependencies()).Where(seen.Add))
            {
                open.Push(parent);
            }
        }

        return seen;
    }

    // Nothing can read a hook or the inside of a block, and a sub-campaign file may write anywhere.
    private static IEnumerable<Write> WritesOf(ActivitySpec spec) => spec.Expansion is null
        ? OwnWritesOf(spec).Select(write => spec.Hook is null ? write : write with { Output = null })
        : spec.WithBodies().Any(one => one.Expansion is { Body: null }) ? [new Write(spec, "@agentdir", null)]
        : spec.WithBodies().Skip(1).SelectMany(OwnWritesOf).Select(write => new Write(
            spec, RefPath.WithFolders(write.Path).First(path => !Placeholders.Any.IsMatch(path)), null));

    private static IEnumerable<Write> OwnWritesOf(ActivitySpec spec)
    {
        (string working, string folder) = (ActivityFolders.WorkingDirOf(spec), ActivityFolders.OutputDirOf(spec));
        (string Path, string Name)[] outputs =
        [
            .. spec.Outputs.Where(output => output is not DataRef.At)
                .Select(output => (ActivityFolders.PathOf(spec, output), output.BaseName)),
        ];

        // The matches of patterns have no names yet, so they are read as the activity's whole output.
        bool isWhole = spec.OutputPatterns.Count > 0
            && outputs.Count(one => one.Path == RefPath.Join(folder, one.Name)) == spec.Outputs.Count;
        if (spec.OutputPatterns.Count > 0)
        {
            yield return new Write(spec, $"@agentdir/{folder}", isWhole ? "" : null);
        }

        (string Name, string Path)[] roots = [("@agentdir", ""), ("@workingdir", working), ("@outputdir", folder)];
        foreach ((string path, string name) in outputs)
        {
            foreach ((string root, string start) in roots.Skip(isWhole ? 1 : 0))
            {
                if (RefPath.IsWithin(path, start))
                {
                    yield return new Write(spec, RefPath.Join(root, path[start.Length..].TrimStart('/')), name);
                }
            }
        }
    }

    private Write[] Find(int reader, string path, bool isOrdered, bool isInBody)
    {
        HashSet<string>? upstream = null;

        // A round of a loop also comes after the earlier rounds.
        bool IsBefore(int writer) => writer == reader ? isInBody && _scope[reader].Expansion?.Until is not null
            : isOrdered ? (upstream ??= UpstreamOf(_scope[reader].Name)).Contains(_scope[writer].Name)
            : writer < reader && !UpstreamOf(_scope[writer].Name).Contains(_scope[reader].Name);
        return
        [
            .. _outer is var (outer, generator) ? outer.Find(generator, path, isOrdered, isInBody: true) : [],
            .. RefPath.WithFolders(path).SelectMany(folder => _at[folder]).Concat(_below[path])
                .Where(one => IsBefore(one.Index)).OrderBy(one => one.Index).Select(one => one.Write),
        ];
    }

    /// <summary>A file or folder that an activity writes.</summary>
    /// <param name="Writer">The activity, or the generator of its block.</param>
    /// <param name="Path">Its reference, from one of the writer's three folders.</param>
    /// <param name="Output">Its path among the writer's outputs; null if no input can name it.</param>
    internal sealed record Write(ActivitySpec Writer, string Path, string? Output);
}
