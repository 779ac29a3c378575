using System.Globalization;
using Write = Swarm.Sdk.Authoring.PathWriters.Write;

namespace Swarm.Sdk.Authoring;

/// <summary>
/// Replaces inputs such as <c>@agentdir/images</c> by the outputs that upstream activities write there, which can be
/// fetched from any agent, and are made again when lost.
/// </summary>
/// <param name="warnings">Receives the inputs that only the reader's own agent can provide.</param>
internal sealed class PathInputs(List<string> warnings)
{
    private const int MaxWarnings = 5;

    private int _warned;
    private bool _hasSurvivors;

    internal ActivitySpec[] Resolve(ActivitySpec[] activities)
    {
        if (!activities.Any(ReadsPath))
        {
            return activities;
        }

        _hasSurvivors = activities.SelectMany(one => one.WithBodies()).SelectMany(one => one.Inputs)
            .Any(input => input.IsIfCompleted);
        return Resolve([.. activities], null);
    }

    private static bool ReadsPath(ActivitySpec spec) =>
        spec.WithBodies().Any(one => one.Inputs.Any(input => input.Ref is DataRef.Folder));

    private static ActivityInput InputFor(Write write, string path, ActivityInput input, ActivitySpec reader)
    {
        bool isPart = write.Path.Length > path.Length;
        string output = RefPath.Join(write.Output!, isPart ? "" : path[write.Path.Length..].TrimStart('/'));

        // A transfer keeps the paths of the parts of this folder.
        string folder = reader.Plugin == "transfer" ? TriggerInputs.All.BaseName : input.Name;
        return input with
        {
            Ref = new DataRef.Output(write.Writer.Name, output) { Digest = input.Ref.Digest },
            Name = isPart ? folder + write.Path[path.Length..] : input.Name,
        };
    }

    // Of ordered writers the last counts, unless they share a folder. A file in a declared folder counts once.
    private static Write[] Latest(Write[] writes, PathWriters writers)
    {
        ILookup<string, Write> at = writes.ToLookup(write => write.Path);
        return
        [
            .. at.SelectMany(same => same.Count() > 1
                    && (OutputSpelling.IsFile(same.Key) || !RefPath.IsWithin(same.Key, "@agentdir"))
                    && writers.UpstreamOf(same.Last().Writer.Name)
                        .IsSupersetOf(same.SkipLast(1).Select(one => one.Writer.Name))
                        ? same.TakeLast(1) : same)
                .Where(write => !RefPath.WithFolders(write.Path).Skip(1).SelectMany(folder => at[folder])
                    .Any(outer => outer.Writer.Name == write.Writer.Name)),
        ];
    }

    private static ActivityInput[]? InputsFor(
        Write[] writes, string path, ActivityInput input, ActivitySpec reader, PathWriters writers)
    {
        HashSet<string> paths = [.. writes.Select(write => write.Path)];
        if (paths.Count == writes.Length && !paths.Any(one => RefPath.WithFolders(one).Skip(1).Any(paths.Contains)))
        {
            return [.. writes.Select(write => InputFor(write, path, input, reader))];
        }

        // Unordered activities cannot replace each other's files.
        HashSet<string> names = [.. writes.Select(write => write.Writer.Name)];
        Write[] parts = [.. writes.Where(write => write.Path.Length > path.Length)], wholes = [.. writes.Except(parts)];
        if (wholes.Any(write => write.Path != path) || parts.DistinctBy(part => part.Path).Count() < parts.Length
            || (parts.Length > 0 && reader.Plugin == "transfer")
            || names.Any(name => names.Overlaps(writers.UpstreamOf(name))))
        {
            return null;
        }

        // Two inputs cannot have one name, but whole outputs merge their folders.
        bool merges = wholes.Length > 1;
        return merges && (Path.HasExtension(path) || !wholes.All(IsOnlyOutput)) ? null :
        [
            .. writes.Select(write => merges && write.Path == path
                ? input with { Ref = new DataRef.Output(write.Writer.Name, ""), Name = "" }
                : InputFor(write, path, input, reader)),
        ];

        bool IsOnlyOutput(Write write) =>
            write.Output == input.Name && write.Writer is { Outputs.Count: 1, OutputPatterns.Count: 0 };
    }

    // As an agent does for the reference of a declared input: at the start or after '=', and the longest one.
    private static string WithStagedPaths(string argument, ILookup<string, string> names)
    {
        for (int at = argument.IndexOf('@'); at >= 0; at = argument.IndexOf('@', at + 1))
        {
            if ((at == 0 || argument[at - 1] == '=')
                && RefPath.WithFolders(argument[at..]).FirstOrDefault(names.Contains) is { } text)
            {
                return $"{argument[..at]}@workingdir/{names[text].First()}"
                    + WithStagedPaths(argument[(at + text.Length)..], names);
            }
        }

        return argument;
    }

    private static ActivitySpec WithInputs(ActivitySpec reader, OrderedDictionary<ActivityInput, ActivityInput[]> found)
    {
        ILookup<string, string> names = reader.Inputs.Where(input => input.Ref is DataRef.Folder)
            .ToLookup(input => input.Ref.ToString(), input => input.Name);
        HashSet<string?> optional =
            [.. reader.Inputs.Where(one => one.IsIfCompleted).Select(one => (one.Ref as DataRef.Output)?.Activity)];
        ActivityInput[] added =
        [
            .. found.Values.SelectMany(all => all).Select(
                one => optional.Contains(((DataRef.Output)one.Ref).Activity) ? one with { IsIfCompleted = true } : one),
        ];
        IReadOnlyList<string> arguments = reader.Options.ContainsKey(Campaign.ShellOption)
            ? reader.Arguments : [.. reader.Arguments.Select(argument => WithStagedPaths(argument, names))];
        return reader with
        {
            Inputs = [.. added, .. reader.Inputs.Where(input => !found.ContainsKey(input))],
            Arguments = arguments,
            Options = reader.Options.ToDictionary(
                option => option.Key,
                option => found.FirstOrDefault(one => one.Key.Ref.ToString() == option.Value).Value is [var only]
                    ? only.Ref.ToString() : option.Value),
            Environment = new Dictionary<string, string>(reader.Environment, StringComparer.Ordinal)
            {
                [ActivityFolders.PathInputsVariable] = added.Length.ToString(CultureInfo.InvariantCulture),
            },

            // A linked site does not know the paths at which the inputs were written.
            StaysAtSite = reader.StaysAtSite || arguments.Any(word => found.Keys.Any(
                input => input.Ref is DataRef.Folder { Root: NamedFolder.AgentDir } read
                    && word.Contains($"@agentdir/{read.Path}", StringComparison.Ordinal))),
        };
    }

    private ActivitySpec[] Resolve(ActivitySpec[] scope, (PathWriters Writers, int Generator)? outer)
    {
        PathWriters writers = new(scope, outer);
        foreach (int i in Enumerable.Range(0, scope.Length).Where(i => ReadsPath(scope[i])))
        {
            scope[i] = scope[i].Expansion is { } block
                ? ResolveBlock(scope[i], block, (writers, i)) : ResolveReader(scope[i], i, writers);
        }

        return scope;
    }

    private ActivitySpec ResolveBlock(ActivitySpec generator, Expansion block, (PathWriters, int) outer)
    {
        List<string> needed = [];
        block = block with { Body = In(block.Body), Otherwise = In(block.Otherwise) };
        return generator with { Expansion = block, After = [.. generator.After.Union(needed)] };

        SubCampaign? In(SubCampaign? body)
        {
            if (body is null)
            {
                return null;
            }

            SubCampaign resolved = body with { Activities = Resolve([.. body.Activities], outer) };
            needed.AddRange(BlockFreezer.OuterNames(resolved).Except(BlockFreezer.OuterNames(body)));
            return resolved;
        }
    }

    private ActivitySpec ResolveReader(ActivitySpec reader, int index, PathWriters writers)
    {
        OrderedDictionary<ActivityInput, ActivityInput[]> found = [];
        foreach (ActivityInput input in reader.Inputs.Where(one => one.Ref is DataRef.Folder { Path.Length: > 0 }))
        {
            // Unless an activity wrote into the reader's own folder, @workingdir means that of the writer.
            string path = $"@agentdir/{ActivityFolders.PathOf(reader, input.Ref)}";
            Write[] writes = writers.Find(index, path);
            if (writes.Length == 0)
            {
                path = (input.Ref with { Digest = null }).ToString();
                writes = writers.Find(index, path);
            }

            // A reader that can run after a failure must not come to depend on all writers.
            bool needsAll = reader.Hook is null && !_hasSurvivors;
            bool isKnown = writes.Length > 0 && writes.All(write => write.Output is not null)
                && (needsAll || writes.DistinctBy(one => one.Writer.Name).Count() == 1);
            if (isKnown && InputsFor(Latest(writes, writers), path, input, reader, writers) is { } inputs)
            {
                found[input] = inputs;
                continue;
            }

            if (needsAll)
            {
                IEnumerable<string> earlier = writes.Where(one => one.Writer.Hook is null && writers.IsHere(one))
                    .Select(one => one.Writer.Name).Except(writers.UpstreamOf(reader.Name));
                reader = reader with { After = [.. reader.After.Union(earlier)] };
            }

            if (_warned++ < MaxWarnings)
            {
                warnings.Add(
                    $"'{Printable.Of(reader.Name, 60)}' finds in '{Printable.Of(input.Ref.ToString(), 100)}' only what "
                    + "was written on its own agent by then, because "
                    + (writes.Length == 0 ? "no earlier activity declares that path" : "that is not a single output")
                    + "; read the .Output of each writer instead");
            }
        }

        return found.Count == 0 ? reader : WithInputs(reader, found);
    }
}
