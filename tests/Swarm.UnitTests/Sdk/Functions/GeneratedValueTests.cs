using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json;
using Swarm.Sdk;
using Swarm.Sdk.Functions.Graph;
using Swarm.Sdk.Functions.Hosting;
using Swarm.Sdk.Functions.Values;
using Swarm.Tests;
using Xunit;

namespace Swarm.UnitTests.Sdk.Functions;

/// <summary>
/// Generates types, values of them, and a function that shows all that a program can see of such a value. The function
/// must give the same for the value itself and for the one that arrives in another time zone.
/// </summary>
[Collection(nameof(ProcessSettings))]
public sealed class GeneratedValueTests : IDisposable
{
    private static readonly string[] s_zones = ["UTC", "Europe/Berlin", "Australia/Adelaide", "America/St_Johns"];

    private readonly string _folder = Directory.CreateTempSubdirectory("values-").FullName;
    private readonly string? _zone = Environment.GetEnvironmentVariable("TZ");

    private interface IKind
    {
        IKind Wrap();

        void Check(string folder);
    }

    public void Dispose()
    {
        SetZone(_zone);
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public void A_function_sees_the_same_in_a_value_that_was_sent() => Check(0, 100);

    [Fact]
    [Trait("Tier", "Full")]
    public void A_function_sees_the_same_in_many_more_values() => Check(100, 500);

    private static void SetZone(string? zone)
    {
        Environment.SetEnvironmentVariable("TZ", zone);
        TimeZoneInfo.ClearCachedData();
    }

    private static IKind Leaf(World world) => world.Random.Next(16) switch
    {
        0 => world.OneOf(0, -1, int.MaxValue),
        1 => world.OneOf(double.NaN, -0.0, 1, 0.1 + 0.2, 1e300, double.NegativeInfinity),
        2 or 3 => world.OneOf("a", "A", "", "$type", "$ref", "\ud83d", "ü\n😀"),
        4 => world.OneOf(1.10m, decimal.MinValue),
        5 => world.OneOf(DayOfWeek.Monday, (DayOfWeek)9),
        6 => world.OneOf<long?>(long.MinValue, 2, null),
        7 => world.OneOf(BigInteger.Pow(7, 40), BigInteger.MinusOne),
        8 => world.OneOf<object>(1, 1L, 1.0, 1f, "1", '1', true, (byte)1, DayOfWeek.Monday, Guid.Empty, (1, "a")),
        9 => world.OneOf<byte>(0, 255),
        10 or 11 => new Kind<DateTime>(
            world,
            () => DateTime.SpecifyKind(
                world.Pick(new DateTime(2027, 1, 4), new(2027, 3, 28, 2, 30, 0), new(2027, 10, 31, 2, 30, 0), default),
                world.Pick(Enum.GetValues<DateTimeKind>())),
            time => $"{time.Ticks} {time.Kind}"),
        12 => new Kind<DateTimeOffset>(
            world, () => new(2027, 1, 4, 0, 0, 0, TimeSpan.FromHours(world.Pick(-3, 0, 9))), time => $"{time:O}"),
        13 => new Kind<float[,]>(
            world,
            () => new float[world.Pick(0, 2), 3],
            all => world.Once(all, () => $"{all.GetLength(0)} {all.GetLength(1)}")),
        14 => new Kind<StringBuilder>(world, () => new("a"), text => world.Once(text, text.ToString)),
        _ => new Kind<Unit>(
            world, () => world.Pick(Unit.Metre, new()), unit => world.Once(unit, () => $"{unit == Unit.Metre}")),
    };

    private void Check(int first, int end) => Assert.All(
        Enumerable.Range(first, end - first),
        seed => Enumerable.Range(0, 1 + (seed % 4)).Aggregate(Leaf(new(seed)), (kind, _) => kind.Wrap())
            .Check(_folder));

    private readonly record struct Pair<T>(T First, T Second);

    private abstract record Base;

    private sealed record Derived<T>(T Value) : Base;

    private sealed class Unit
    {
        internal static Unit Metre { get; } = new();
    }

    private sealed class Cell<T>(T value)
    {
        internal T Value => value;

        internal ICollection<Cell<T>> Links { get; set; } = [];
    }

    private sealed class Labeled<T>(string label) : List<T>
    {
        internal string Label => label;
    }

    private sealed class ByLength : IEqualityComparer<string>
    {
        public bool Equals(string? x, string? y) => x?.Length == y?.Length;

        public int GetHashCode(string obj) => obj.Length;
    }

    private sealed class World(int seed)
    {
        private readonly Dictionary<object, int> _seen = new(ReferenceEqualityComparer.Instance);

        internal Random Random { get; } = new(seed);

        internal T Pick<T>(params T[] all) => all[Random.Next(all.Length)];

        internal Kind<T> OneOf<T>(params T[] all) => new(
            this, () => Pick(all), one => $"{one?.GetType()} {Convert.ToString(one, CultureInfo.InvariantCulture)}");

        /// <summary>Shows an object at its first occurrence, and afterwards only its number.</summary>
        internal string Once(object one, Func<string> show) =>
            _seen.TryAdd(one, _seen.Count) ? show() : $"#{_seen[one]}";

        internal string Afresh(Func<string> show)
        {
            _seen.Clear();
            return show();
        }
    }

    private sealed class Kind<T>(World world, Func<T> make, Func<T, string> show) : IKind
    {
        private readonly List<T> _made = [];

        private IEqualityComparer<string>? Comparer =>
            world.Pick<IEqualityComparer<string>?>(null, StringComparer.OrdinalIgnoreCase, new ByLength());

        public IKind Wrap() => world.Random.Next(24) switch
        {
            0 => Of(() => Many().ToArray(), all => all.Length == 0 ? "" : Items(all)),
            1 => Of(() => Many().ToList(), Items),
            2 => Of(() => new Stack<T>(Many()), Items),
            3 => Of(() => new LinkedList<T>(Many()), Items),
            4 => Of(() => new ConcurrentQueue<T>(Many()), Items),
            5 => Of(() => Many().ToImmutableArray(), all => Join(all)),
            6 => Of(() => Many().ToImmutableList(), all => Join(all)),
            7 => Of(() => Many().ToHashSet(), set => $"{Items(set)} {set.All(set.Contains)}"),
            8 => Of(() => Many().ToList().Select(one => one), Join),
            9 => Of(() => (Next(), Next()), pair => Join([pair.Item1, pair.Item2])),
            10 => Of<Pair<T>?>(() => new(Next(), Next()), pair => Join([pair!.Value.First, pair.Value.Second])),
            11 => Of<Base>(() => new Derived<T>(Next()), one => show(((Derived<T>)one).Value)),
            12 => Of<object>(() => Many().ToList(), one => Items((List<T>)one)),
            13 => Of(() => new { Value = Next() }, one => show(one.Value)),
            14 => Of(Named, Search),
            15 => Of<IReadOnlyDictionary<string, T>>(() => Named().AsReadOnly(), Search),
            16 => Of(() => Named().ToFrozenDictionary(StringComparer.Ordinal), Search),
            17 => Of(() => new SortedList<string, T>(Named(), StringComparer.Ordinal), Search),
            18 => Of(
                () => Many().Where(key => key is not null).Distinct().ToDictionary(key => (key, 1), _ => Next()),
                map => Join(map.Keys.ToArray().SelectMany(key => new[] { key.key, map[key] }))),
            19 => Of(() => Many().GroupBy(one => one).ToArray(), all => Join(all.SelectMany(g => g.Prepend(g.Key)))),
            20 => Of(
                () => Many().ToLookup(_ => world.Pick("a", "B"), Comparer), all => Join([.. all["A"], .. all["B"]])),
            21 => Of<IList<T>>(() => new Labeled<T>("l") { Next() }, all => ((Labeled<T>)all).Label + Items(all)),
            22 => Keyed(),
            _ => Of(Ring, Walk),
        };

        public void Check(string folder)
        {
            for (int round = 0; round < 4; round++)
            {
                (T first, T second) = (Next(), Next());
                string[] expected = [world.Afresh(() => show(first)), world.Afresh(() => Join([first, second]))];

                SetZone(world.Pick(s_zones));
                Directory.CreateDirectory(Path.Combine(folder, ValueFiles.Attachments)).Delete(recursive: true);
                new ResultWriter(folder, ValueFiles.Value).WriteValue(first, typeof(T));
                Argument call = new(new Campaign("c")) { Aliases = new() };
                string[] sources = [.. new[] { first, second }.Select(one => call.SourceOf(one, typeof(T)))
                    .Select(source => source.ToJsonString())];

                SetZone(world.Pick(s_zones));
                ValueReader reader = new(folder);
                T result = (T)reader.ReadResult(ValueFiles.Value, typeof(T))!;
                T[] arguments = [.. sources.Select(one => (T)Source.Read(JsonElement.Parse(one), typeof(T), reader)!)];
                string[] seen = [world.Afresh(() => show(result)), world.Afresh(() => Join(arguments))];

                Assert.True(
                    expected.SequenceEqual(seen),
                    string.Join('\n', [$"{typeof(T)}", .. expected, .. seen, .. sources]));
            }
        }

        private T Next()
        {
            _made.Add(_made.Count > 0 && world.Random.Next(3) == 0 ? world.Pick([.. _made]) : make());
            return _made[^1];
        }

        private IEnumerable<T> Many() => Enumerable.Range(0, world.Random.Next(4)).Select(_ => Next());

        private Kind<TWhole> Of<TWhole>(Func<TWhole> makeWhole, Func<TWhole, string> showWhole) =>
            new(world, makeWhole, showWhole);

        private string Join(IEnumerable<T> all) => $"[{string.Join(", ", all.Select(show))}]";

        private string Items(IEnumerable<T> all) => world.Once(all, () => Join(all));

        private Dictionary<string, T> Named()
        {
            Dictionary<string, T> map = new(Comparer);
            Many().ToList().ForEach(one => map[world.Pick("a", "A", "$ref", "bb")] = one);
            return map;
        }

        private string Search(IReadOnlyDictionary<string, T> map) =>
            $"{map.ContainsKey("A")} {map.ContainsKey("z")} {string.Join(' ', map.Keys.Order(StringComparer.Ordinal))} "
            + Join(map.OrderBy(one => one.Key, StringComparer.Ordinal).Select(one => one.Value));

#pragma warning disable CS8714 // No key is null.
        private Kind<Dictionary<T, int>> Keyed() => Of(
            () => Many().Where(key => key is not null).Distinct().ToDictionary(key => key, _ => 1),
            map => world.Once(map, () => $"{Join(map.Keys)} {map.Keys.All(map.ContainsKey)}"));
#pragma warning restore CS8714

        private Cell<T> Ring()
        {
            Cell<T>[] cells = [new(Next()), new(Next()), new(Next())];
            foreach (Cell<T> cell in cells)
            {
                Cell<T>[] links = [world.Pick(cells), world.Pick(cells)];
                cell.Links = world.Pick<ICollection<Cell<T>>>(links, links.ToList(), links.ToHashSet());
            }

            return cells[0];
        }

        private string Walk(Cell<T> cell) => world.Once(
            cell,
            () => $"({show(cell.Value)} {cell.Links.All(cell.Links.Contains)} "
                + $"{string.Concat(cell.Links.Select(Walk))})");
    }
}
