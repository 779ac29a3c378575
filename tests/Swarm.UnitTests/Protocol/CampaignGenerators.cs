using FsCheck;
using FsCheck.Fluent;
using Swarm.Model;
using Swarm.UnitTests.Wire;

namespace Swarm.UnitTests.Protocol;

/// <summary>Generators of valid campaigns with every kind of reference, dependency and resource request.</summary>
internal static class CampaignGenerators
{
    private const string BundledPath = "daten/ä.txt";

    private static readonly string[] s_shared =
        ["@agentdir/a", "@workingdir/b c", "@outputdir/ü", "B://x/y", "tag:gpu:///abs/z", "file:///etc/hosts",
         "https://example.org/d?x=1#f", "rsync://host/Path", BundledPath, "daten"];

    /// <summary>Campaigns of one to eight activities.</summary>
    internal static Gen<CampaignGraph> Graphs { get; } =
        from count in Gen.Choose(1, 8)
        from activities in Gen.CollectToArray(Enumerable.Range(0, count).Select(ActivityAt))
        from id in ValueGenerators.Campaigns
        from name in Gen.Elements("a campaign", "Größe 漢字 😀")
        select CampaignGraph.Create(
            id, name, activities, [new CarriedFile(BundledPath, 17, Digest.Of([1]), true)]);

    private static Gen<ActivitySpec> ActivityAt(int index) =>
        from words in SomeOf(["", "-x", "a b", "漢"])
        from options in Pairs
        from environment in Pairs
        from inputs in SomeOf(s_shared)
        from parents in SomeOf([.. Enumerable.Range(0, index + 1)])
        from place in Gen.Elements("", "b-host", "tag:gpu", "Alias")
        from resources in ResourceRequests
        from times in Gen.Elements<long>(0, 1, 1500, 86_400_000_000).Two()
        from retries in Gen.Choose(0, 1000)
        select new ActivitySpec
        {
            Name = NameOf(index),
            Plugin = "shell",
            Arguments = words,
            Options = options,
            Environment = environment,
            Inputs = [.. inputs.Select((text, i) => new ActivityInput(DataRef.Parse(text), $"in/{i}", i % 2 == 0)),
                .. parents.Where(p => p < index).Distinct().Select(ReadFrom)],
            Outputs = OutputsAt(place),
            After = [.. parents.Where(p => p < index).Select(NameOf)],
            WorkingDirectory = retries % 2 == 0 ? null : DataRef.Parse("@agentdir/work"),
            OutputDirectory = retries % 3 == 0 ? null : DataRef.Parse("results"),
            Placement = Placement.Parse(place),
            Resources = resources,
            Retries = retries % 5 == 0 ? 0 : retries,
            StartsOnce = retries % 5 == 0,
            Pause = retries % 5 == 1 ? new(times.Item1, times.Item2) : null,
            TimeLimit = TimeOf(times.Item1),
            ExpectedTime = TimeOf(times.Item2),
        };

    private static Gen<Dictionary<string, string>> Pairs =>
        from pairs in SomeOf([.. Enumerable.Range(0, 10)])
        select pairs.Distinct().ToDictionary(n => $"KEY_{n}", n => $"value {n}");

    private static Gen<Resources> ResourceRequests => Gen.Elements(
        Resources.OneCore,
        new Resources(1),
        new Resources(64_000, 1L << 40, 8),
        new Resources(int.MaxValue, long.MaxValue));

    // Like Gen.Elements(choices).ArrayOf(), which costs more than the codec because it runs a generator per element.
    private static Gen<T[]> SomeOf<T>(T[] choices) =>
        from count in Gen.Sized(size => Gen.Choose(0, size + 1))
        from seed in Gen.Choose(0, int.MaxValue)
        select new Random(seed).GetItems(choices, count);

    private static string NameOf(int index) => $"activity {index} ä";

    private static ActivityInput ReadFrom(int parent) => parent % 2 == 0
        ? new ActivityInput(new DataRef.Output(NameOf(parent), ""), "")
        : new ActivityInput(new DataRef.Output(NameOf(parent), "out put"), $"from/{parent}");

    private static DataRef[] OutputsAt(string place) =>
    [
        new DataRef.Folder(NamedFolder.OutputDir, "out put"),
        new DataRef.Relative("deep/relative"),
        .. place.Length == 0 ? [] : new[] { DataRef.Parse($"{place}://published/there") },
    ];

    private static TimeSpan? TimeOf(long micros) => micros == 0 ? null : TimeSpan.FromMicroseconds(micros);
}
