#!/usr/bin/env bash
# Makes state.tar.gz of 0.5.0 with that release's own binary. See README.md.
# Run it as an ordinary user with bubblewrap, because only then does an agent work for a colleague.
#
#   tests/Compatibility/make-v5.sh PUBLISHED_SWARM_FOLDER OUTPUT_FOLDER
set -euo pipefail
# shellcheck source=tests/Compatibility/fixture-users.sh
source "$(dirname "$0")/fixture-users.sh"

mkdir -p programs/{expected,loop,values,watch}

# The program prints each stored value, and after the approval a function reads each again.
cat >programs/values/values.cs <<'END'
using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.ComponentModel;
using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Swarm.Sdk;

var c = new Campaign("values");
var made = c.Step("made").Call(Values.Make);
var typed = c.Step("typed").Call(Values.MakeTyped);
var file = c.Step("file").Call(() => { File.WriteAllText("kept.txt", "a file"); return new FileInfo("kept.txt"); });
var small = c.Step("small").Call(() => (new Complex(1, -2), BigInteger.Pow(7, 30), new Vector3(1, 2, 3), 2..^1));
Console.WriteLine(Values.Describe(await made, await typed, await file, await small));

var given = Values.Make();
var review = c.Step("review").Approval();
var read = c.Step("read").Call(() => Values.Describe(made.Value, typed.Value, file.Value, small.Value))
    .Configure(call => call.After(review));
var sent = c.Step("sent").Call(() => Values.Describe(given, typed.Value, file.Value, small.Value))
    .Configure(call => call.After(review));
Console.WriteLine(await read);
Console.WriteLine(await sent);

static class Values
{
    public static object?[] Make()
    {
        int[] items = [3, 1, 2];
        var pairs = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase) { ["b"] = 2, ["a"] = 1 };
        var numbered = new Dictionary<int, string> { [2] = "two", [1] = "one" };
        var sorted = new SortedList<int, string>(numbered);
        var ring = new Node("first");
        ring.Next = new Node("second") { Next = ring };
        return
        [
            null, true, 'x', "Łódź \"\n", (sbyte)-8, (byte)8, (short)-16, (ushort)16, -32, 32u, long.MinValue,
            ulong.MaxValue, 0.1f, 0.1, double.NaN, 1.10m, (Half)1.5, Int128.MinValue, UInt128.MaxValue,
            -BigInteger.Pow(3, 50), new BigInteger(5), DayOfWeek.Friday, FileShare.Read | FileShare.Delete,
            new DateTime(2020, 1, 2, 3, 4, 5, DateTimeKind.Utc), new DateTime(2020, 1, 2, 3, 4, 5, DateTimeKind.Local),
            new DateTimeOffset(2020, 1, 2, 3, 4, 5, TimeSpan.FromHours(2)), new DateOnly(2020, 1, 2), new TimeOnly(3, 4),
            TimeSpan.FromSeconds(90.5), TimeZoneInfo.Utc,
            TimeZoneInfo.CreateCustomTimeZone("lab", TimeSpan.FromHours(3), "Lab", "Lab"),
            new Guid("00112233-4455-6677-8899-aabbccddeeff"), new Uri("https://example.org/a?b"), new Version(1, 2, 3),
            JsonElement.Parse("{\"a\":[1]}"), JsonNode.Parse("{\"b\":null}"), JsonNode.Parse("[1,2]"), DBNull.Value,
            new Complex(1, -2), new Vector2(1, 2), new Vector3(1, 2, 3), new Vector4(1, 2, 3, 4),
            new Quaternion(1, 2, 3, 4), new Plane(1, 2, 3, 4), new Matrix3x2(1, 2, 3, 4, 5, 6),
            Matrix4x4.CreateTranslation(1, 2, 3), ^2, 1..^3, (1, "a"), (1, 2, 3, 4, 5, 6, 7, 8, 9), Tuple.Create(1, "a"),
            KeyValuePair.Create("k", 1), new StringBuilder("built"), new Regex("a+", RegexOptions.IgnoreCase),
            new BitArray(new[] { true, false, true }), StringComparer.OrdinalIgnoreCase, StringComparer.InvariantCulture,
            Comparer<int>.Default, EqualityComparer<string>.Default,
            items, new byte[] { 1, 2 }, new[,] { { 1, 2 }, { 3, 4 } }, new[] { items, [4] },
            Enumerable.Range(0, 5000).Select(i => i / 2.0).ToArray(), new ArraySegment<int>(items, 1, 2),
            new Memory<int>(items), new ReadOnlyMemory<int>(items), new Memory<byte>([1, 2]),
            new ReadOnlyMemory<byte>([3, 4]), items.ToList(), items.ToHashSet(), new SortedSet<int>(items),
            new LinkedList<int>(items), new Queue<int>(items), new Stack<int>(items),
            new PriorityQueue<string, int>([("late", 2), ("soon", 1)]), pairs, numbered,
            new SortedDictionary<int, string>(numbered), sorted, new OrderedDictionary<int, string>(numbered),
            new Dictionary<(int, int), int> { [(1, 2)] = 3 }, new Collection<int>([.. items]),
            new ObservableCollection<int>(items), new BindingList<int>([.. items]),
            new ConcurrentDictionary<int, string>(numbered), new ConcurrentQueue<int>(items),
            new ConcurrentStack<int>(items), new ConcurrentBag<int>([7]), items.ToImmutableArray(),
            items.ToImmutableList(), items.ToImmutableHashSet(), items.ToImmutableSortedSet(),
            ImmutableQueue.CreateRange(items), ImmutableStack.CreateRange(items), numbered.ToImmutableDictionary(),
            numbered.ToImmutableSortedDictionary(), items.ToFrozenSet(), numbered.ToFrozenDictionary(),
            items.ToList().AsReadOnly(), pairs.AsReadOnly(), new ReadOnlySet<int>(items.ToHashSet()), pairs.Keys,
            pairs.Values, sorted.Keys, sorted.Values, items.Where(i => i > 1), items.GroupBy(i => i % 2).First(),
            items.ToLookup(i => i % 2), new Circle(2), new Point(1, 2), ring,
        ];
    }

    public static Typed MakeTyped() => new(
        7, null, new Circle(3), new Complex(3, 4), (1, "a"), new[] { 1, 2 }.Select(i => i * 2),
        new SortedDictionary<string, BigInteger> { ["n"] = BigInteger.Pow(2, 70) }, new float[80, 80]);

    public static string Describe(object?[] all, params object[] more) =>
        string.Join('\n', all.Concat(more).Select(one => Text(one).ReplaceLineEndings(" ")));

    static string Text(object? value) => value switch
    {
        null => "null",
        string text => text,
        FileInfo file => File.ReadAllText(file.FullName),
        DateTime time => $"{time:s} {time.Kind}",
        Regex regex => $"{regex} {regex.Options}",
        TimeZoneInfo zone => $"{zone.Id} {zone.BaseUtcOffset}",
        StringComparer order => $"comparer {order.Equals("a", "A")}",
        IComparer<int> order => $"comparer {order.Compare(1, 2)}",
        IEqualityComparer<string> equality => $"comparer {equality.Equals("a", "a")}",
        JsonNode node => node.ToJsonString(),
        Memory<int> memory => Text(memory.ToArray()),
        ReadOnlyMemory<int> memory => Text(memory.ToArray()),
        Memory<byte> memory => Text(memory.ToArray()),
        ReadOnlyMemory<byte> memory => Text(memory.ToArray()),
        PriorityQueue<string, int> queue => $"{queue.Count} from {queue.Peek()}",
        IReadOnlyDictionary<string, int> pairs => $"{pairs["A"]} of {string.Join(' ', pairs)}",
        IGrouping<int, int> group => $"{group.Key}: {string.Join(' ', group)}",
        Array { Length: > 100 } array => $"{array.Rank} {array.Length} {array.Cast<object>().Last()}",
        Node node => $"{node.Name} {node.Next!.Name} {node.Next.Next == node}",
        Typed typed => Text(new object?[]
        {
            typed.Some, typed.None, typed.Shape, typed.Number, typed.Pair, typed.Query, typed.Table, typed.Image,
        }),
        IEnumerable items => $"[{string.Join(' ', items.Cast<object?>().Select(Text))}]",
        _ => $"{value.GetType().Name} {value}",
    };
}

abstract record Shape;
record Circle(double Radius) : Shape;
record struct Point(int X, int Y);
class Node(string name) { public string Name = name; public Node? Next; }
record Typed(
    int? Some, int? None, Shape Shape, Complex Number, (int, string) Pair, IEnumerable<int> Query,
    IDictionary<string, BigInteger> Table, float[,] Image);
END

# The agent is killed while the third round measures.
cat >programs/loop/loop.cs <<'END'
using Swarm.Sdk;
using static Swarm.Sdk.StepFile;

var c = new Campaign(args[0]);
int total = 0;
for (int round = 1; round <= 4; round++)
{
    var measure = c.Step("measure", round)
        .Bash($"[ {round}.$SWARM_ATTEMPT != 3.1 ] || sleep 600; echo $(({round} + {total})) > {Out("reading")}");
    int reading = int.Parse(await measure.Output["reading"].ReadTextAsync());
    total = await c.Step("add", round).Call((sum, more) => sum + more, total, reading);
}

c.Step("report").Bash($"echo {total} > {Result("total.txt")}");
END

# One shot has completed, one is running, and one waits for a person and for a pause.
cat >programs/shots.cs <<'END'
using Swarm.Sdk;
using static Swarm.Sdk.StepFile;

var c = new Campaign("shots");
var done = c.Step("done").Bash($"echo first > {Result("done.txt")}").AtMostOnce();
c.Step("cut").Bash($"[ $SWARM_ATTEMPT != 1 ] || sleep 600; echo again > {Result("cut.txt")}").AtMostOnce();
c.Step("later").Bash($"cat {done} > {Result("later.txt")}; echo last >> later.txt").AtMostOnce()
    .After(c.Step("review").Approval(), c.Step("pause").Delay(TimeSpan.FromMinutes(3)));
await c.DispatchAsync();
END

cat >programs/watch/watch.cs <<'END'
using Swarm.Sdk;
using static Swarm.Sdk.StepFile;

var c = new Campaign("judge");
var size = c.Step("size").Bash($"wc -c < {Trigger.File} > {Out("size")}");
string verdict = int.Parse(await size.Output["size"].ReadTextAsync()) > 5 ? "large" : "small";
c.Step("judge").Bash($"echo {verdict} > {Result("verdict.txt")}");
END

# A third swarm, whose programs await their steps.
fill_scope() {
  local -x SWARM_AGENT=scope
  local folder=$XDG_STATE_HOME/swarm/scope
  swarm agent start --name scope --port 0 --set cores=4 >scope.log 2>&1 &
  agents["scope"]=$!
  until_true grep 'is ready at' scope.log
  cd programs

  mkdir "$folder/data/in"
  swarm trigger add judge watch/watch.cs --watch scope://in --settle 100ms --expires 3650d
  echo old >frame
  touch -d @1700000000 frame
  mv frame "$folder/data/in/old"
  until_true shows '"started": 1' trigger list
  swarm campaign watch last

  swarm campaign run values/values.cs --id values >values.txt 2>values.log &
  agents["values"]=$!
  until_true shows 'activity approve' activity show values/review
  swarm campaign run loop/loop.cs --id attached -- attached >attached.log 2>&1 &
  agents["attached"]=$!
  swarm campaign run loop/loop.cs --id detached --detach -- detached
  swarm campaign run shots.cs --id shots --detach
  for activity in attached/measure-3 detached/measure-3 shots/cut; do
    until_true shows '"state": "running"' activity show "$activity"
  done
  until_true shows '"state": "completed"' activity show shots/done
  swarm pool snapshot
  for activity in shots/done attached/add-2 detached/add-2; do expect activity show "$activity"; done

  for name in values attached scope; do kill_agent "$name"; done
  rm ./*.log
  cd ..
  mv "$folder" scope
}

fill_scope
fill_first
fill_alpha
kill_and_pack --exclude=scope/data/.swarm/work --exclude=scope/data/.swarm/runs "${reports[@]}" first init scope programs
