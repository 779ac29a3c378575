using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Numerics;
using System.Text.Json;
using Swarm.Sdk.Functions.Graph;
using Swarm.Sdk.Functions.Hosting;
using Swarm.Sdk.Functions.Values;
using Xunit;

namespace Swarm.UnitTests.Sdk.Functions;

/// <summary>A value arrives as it is, or is refused.</summary>
public sealed class ValueTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("values-").FullName;

    [Flags]
    private enum Allele
    {
        None = 0,
        R = 1,
#pragma warning disable IDE1006, SA1300 // The case is what is tested.
        r = 2,
#pragma warning restore IDE1006, SA1300
    }

    private interface IShape;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Numbers_and_text_arrive_exactly()
    {
        double[] numbers = [double.NaN, double.NegativeInfinity, -0.0, double.Epsilon, 0.1 + 0.2];

        Assert.Equal(
            numbers.Select(BitConverter.DoubleToInt64Bits), Send(numbers).Select(BitConverter.DoubleToInt64Bits));
        Assert.True(float.IsNaN(Send(float.NaN)));
        Assert.Equal((long.MaxValue, 1.10m, "a\"\n\0ü😀", DayOfWeek.Monday),
            Send((long.MaxValue, 1.10m, "a\"\n\0ü😀", DayOfWeek.Monday)));
        Assert.Equal((BigInteger.Pow(7, 70), new Complex(1, double.NaN)),
            Send((BigInteger.Pow(7, 70), new Complex(1, double.NaN))));
        Assert.Null(Send<int?>(null));
    }

    [Theory]
    [InlineData("-2147483647", """{"_sign":-2147483647,"_bits":null}""")]
    [InlineData("-2147483648", """{"_sign":-1,"_bits":[2147483648]}""")]
    [InlineData("55340232229718589441", """{"_sign":1,"_bits":[1,2,3]}""")]
    public void A_big_integer_has_the_form_that_release_0_4_stored(string digits, string stored)
    {
        BigInteger number = BigInteger.Parse(digits);

        Assert.Equal(number, Send(number));
        Assert.Equal(stored, File.ReadAllText(Path.Combine(_folder, ValueFiles.Value)).TrimEnd());
    }

    [Fact]
    public void The_small_types_of_dotnet_have_the_form_that_release_0_5_stored()
    {
        AssertForm(new Complex(1, -2), """{"m_real":1,"m_imaginary":-2}""");
        AssertForm(new Complex<float>(1, -2), """{"m_real":1,"m_imaginary":-2}""");
        AssertForm((BFloat16)1f, """{"_value":16256}""");
        AssertForm(2..^1, """{"Start":{"_value":2},"End":{"_value":-2}}""");
        AssertForm(KeyValuePair.Create(1, "a"), """{"key":1,"value":"a"}""");
        AssertForm(Tuple.Create(1, "a"), """{"m_Item1":1,"m_Item2":"a"}""");
        AssertForm(new ArraySegment<int>([1, 2, 3], 1, 2), """{"_array":[1,2,3],"_offset":1,"_count":2}""");
        AssertForm(new List<int> { 1 }.AsReadOnly(), """{"list":[1]}""");
        Assert.Equal(Tuple.Create(1, 2, 3, 4, 5, 6, 7, "8"), Send(Tuple.Create(1, 2, 3, 4, 5, 6, 7, "8")));
        Assert.Null(Send(default(ArraySegment<int>)).Array);
        (Decimal32, Decimal64, Decimal128) decimals =
            (Decimal32.Parse("1.5"), Decimal64.Parse("-2.25"), Decimal128.Parse("1e400"));
        Assert.Equal(decimals, Send(decimals));

        void AssertForm<T>(T value, string stored)
        {
            Assert.Equal(value, Send(value));
            Assert.Equal(stored, File.ReadAllText(Path.Combine(_folder, ValueFiles.Value)).TrimEnd());
        }
    }

    [Fact]
    public void Flags_that_differ_only_in_case_stay_apart()
    {
        Allele[] all = [Allele.None, Allele.R, Allele.r, Allele.R | Allele.r, (Allele)8];

        Assert.Equal(all, Send(all));
        Assert.Equal(all, Send(all.ToDictionary(one => one, _ => 0)).Keys);
    }

    [Fact]
    public void Half_of_a_character_arrives()
    {
        const string Whole = "a😀😀";

        Assert.Equal([Whole], Send(new Dictionary<string, char> { [Whole] = 'ü' }).Keys);
        Assert.Equal(Whole[..4], Send(Whole[..4]));
        Assert.Equal([Whole[2..]], Send(new Dictionary<string, int> { [Whole[2..]] = 1 }).Keys);
        Assert.Equal(Whole.ToList(), Send(Whole.ToList()));
        Assert.Equal(Whole.ToCharArray(), Send(Whole.ToCharArray()));
    }

    [Fact]
    public void Objects_keep_their_private_fields_and_their_types()
    {
        Counter counter = new(5);
        counter.Add();
        IShape[] shapes = [new Circle(1), new Ring(2, 1)];

        Assert.Equal(6, Send(counter).Add() - 1);
        Assert.Equal(shapes, Send(shapes));
        Assert.Equal(new { Rate = 0.1, Name = "a" }, Send(new { Rate = 0.1, Name = "a" }));
    }

    [Fact]
    public void Collections_arrive_with_their_items()
    {
        Dictionary<double, List<Circle>> map = new() { [0.5] = [new(1)] };

        Assert.Equal(map, Send(map));
        Assert.Equal([1, 2], Send<HashSet<int>>([1, 2]));
        Assert.Equal(["b", "a"], Send<ImmutableArray<string>>(["b", "a"]).ToArray());
        Assert.Equal([0, 1], Send(Enumerable.Range(0, 2)));
        Assert.Equal([[1], []], Send<int[][]>([[1], []]));
        Assert.Equal(["a"], Send<SortedSet<string>>(["a"]));
        Assert.Equal([0.5], Send<IEnumerable<double>>(map.Keys));
        ReadOnlyDictionary<double, List<Circle>> view = map.AsReadOnly();
        Assert.Equal(view.Keys, Send<IReadOnlyDictionary<double, List<Circle>>>(view).Keys);
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(200_000, true)]
    public void A_large_numeric_array_is_a_NumPy_file(int columns, bool isFile)
    {
        float[,] matrix = new float[2, columns];
        (matrix[0, 1], matrix[1, columns - 1]) = (float.NaN, 7);

        Assert.Equal(matrix.Cast<float>(), Send(matrix).Cast<float>());

        string file = Path.Combine(_folder, ValueFiles.Attachments, "1.npy");
        Assert.Equal(isFile, File.Exists(file));
        Assert.True(!isFile || new FileInfo(file).Length == 128 + (8 * columns));
    }

    [Fact]
    public void Two_references_to_one_object_arrive_as_such()
    {
        (Node a, Node b, double[] large) = (new(), new(), new double[5000]);
        b.Next = a;
        Dictionary<string, (Node From, double[] Weights)> edges = new() { ["x"] = (b, large), ["y"] = (a, large) };

        (List<Node> nodes, edges) = Send((new List<Node> { a, b, new() }, edges));

        Assert.Equal([1, 0, 0], [.. edges.Values.Select(edge => edge.From).Append(nodes[1].Next!)
            .Select(node => nodes.IndexOf(node))]);
        Assert.Same(edges["x"].Weights, edges["y"].Weights);
        Assert.NotSame(nodes[0], nodes[2]);
        (a, HashSet<Node> set) = Send((a, new HashSet<Node> { a }));
        Assert.Same(a, Assert.Single(set));
        Assert.Same(Node.End, Send(new Node { Next = Node.End }).Next);
    }

    [Fact]
    public void A_nullable_struct_arrives()
    {
        int[] shared = [1];

        (int[] A, int[] B)? pair = Send<(int[], int[])?>((shared, shared));

        Assert.Same(pair!.Value.A, pair.Value.B);
        Assert.Equal([null, (1, 2)], Send<(int, int)?[]>([null, (1, 2)]));
    }

    [Fact]
    public void A_vector_of_several_huge_pages_arrives_whole()
    {
        long[] vector = [.. Enumerable.Range(1, 700_001).Select(i => (long)i)];

        Assert.True(vector.AsSpan().SequenceEqual(Send(vector)));
    }

    [Fact]
    public void A_file_in_a_result_is_copied()
    {
        string model = Path.Combine(_folder, "model.bin");
        File.WriteAllText(model, "weights");

        FileInfo received = Send((1, new FileInfo(model))).Item2;
        File.Delete(model);

        Assert.Equal(("model.bin", "weights"), (received.Name, File.ReadAllText(received.FullName)));
    }

    [Fact]
    public void An_index_stays_beside_its_file()
    {
        FileInfo[] files = [new($"{_folder}/a.bam"), new($"{_folder}/a.bam.bai")];
        Array.ForEach(files, file => File.WriteAllText(file.FullName, file.Name));

        Assert.Equal("a.bam.bai", File.ReadAllText($"{Send(files)[0].FullName}.bai"));
    }

    [Fact]
    public void What_would_arrive_as_something_else_is_refused()
    {
        Assert.Contains("Random", Refusal((1, new Random())));
        Assert.Contains("Random", Refusal<List<object>>([new Random()]));
        Assert.Contains("Pair", Refusal(default(Pair)));
        Assert.Contains("Vector<Int32>", Refusal(Vector<int>.One));
        Assert.Contains("function", Refusal<Func<int>>(() => 1));
    }

    [Fact]
    public void Collections_keep_their_types_and_comparers()
    {
        Dictionary<string, int> map = new(StringComparer.OrdinalIgnoreCase) { ["a"] = 1 };

        Assert.Equal(1, Send(map)["A"]);
        Assert.Equal(1, Send<IReadOnlyDictionary<string, int>>(map.AsReadOnly())["A"]);
        Assert.Equal(
            (true, true),
            (Send(map.Keys.AsEnumerable()).Contains("A"), Send(map.AsReadOnly().Keys.AsEnumerable()).Contains("A")));
        Assert.Equal([1], Send(map.ToLookup(one => one.Key, one => one.Value, map.Comparer))["A"]);
        Assert.Same(StringComparer.Ordinal, Send(new SortedSet<string>(StringComparer.Ordinal)).Comparer);
        Assert.IsType<SortedDictionary<int, int>>(Send<IDictionary<int, int>>(new SortedDictionary<int, int>()));
        Assert.IsType<HashSet<int>>(Send<ICollection<int>>(new HashSet<int>()));
        Assert.Equal([1], Assert.IsType<Named>(Send<List<int>>(new Named { 1 })));
        Assert.Equal(new Tagged<int>(1), Send<Circle>(new Tagged<int>(1)));
        Assert.Same(DBNull.Value, Send<object>(DBNull.Value));
    }

    [Fact]
    public void A_long_ring_arrives()
    {
        Node[] ring = [.. Enumerable.Range(0, 50_000).Select(_ => new Node())];
        for (int i = 0; i < ring.Length; i++)
        {
            ring[i].Next = ring[(i + 1) % ring.Length];
        }

        Node first = Send(ring[0]);

        int length = 1;
        for (Node next = first.Next!; next != first; next = next.Next!)
        {
            length++;
        }

        Assert.Equal(ring.Length, length);
    }

    [Fact]
    public void A_plain_value_is_plain_JSON()
    {
        Send((new Dictionary<string, Circle[]> { ["a"] = [new(1.5)] }, DayOfWeek.Monday, new List<object> { 1, "b" }));

        Assert.Equal(
            """{"Item1":{"a":[{"Radius":1.5}]},"Item2":"Monday","Item3":[1,"b"]}""",
            File.ReadAllText(Path.Combine(_folder, ValueFiles.Value)).TrimEnd());
    }

    [Fact]
    public void A_value_of_release_0_4_still_opens()
    {
        string stored = $$"""
            {"json":{"Item1":[{"Next":null},{"Next":{"Next":null} }],
             "Item2":{"$type":"{{typeof(Ring).FullName}}","Inner":1,"Radius":"NaN"},"Item3":{"0.5":"R, r"} },
             "aliases":[[[0,0,1,0],[0,0,0]]]}
            """;

        (List<Node> nodes, IShape shape, Dictionary<double, Allele> map) =
            Read<(List<Node>, IShape, Dictionary<double, Allele>)>();

        Assert.Same(nodes[0], nodes[1].Next);
        Assert.Equal((new Ring(double.NaN, 1), Allele.R | Allele.r), (shape, map[0.5]));

        T Read<T>() => (T)Source.Read(JsonElement.Parse(stored), typeof(T), new(""))!;
    }

    [Fact]
    public void A_kept_value_can_be_referred_to_but_one_that_refers_back_is_not_kept()
    {
        Node ring = new();
        ring.Next = ring;
        Argument call = new(new("c")) { Aliases = new() };
        JsonElement[] sources = [.. new Node[] { ring, new() { Next = ring } }
            .Select(one => JsonElement.Parse(call.SourceOf(one, typeof(Node)).ToJsonString()))];
        (ValueReader first, ValueReader next) = (new(""), new(""));

        var kept = first.Aliases.Record(() => Source.Read(sources[0], typeof(Node), first));
        next.Read(JsonElement.Parse("[]"), typeof(List<int>));
        kept.AddTo!(next.Aliases);
        var later = next.Aliases.Record(() => Source.Read(sources[1], typeof(Node), next));

        Assert.Same(kept.Value, ((Node)later.Value!).Next);
        Assert.Null(later.AddTo);
    }

    [Theory]
    [InlineData("System.Diagnostics.Process, System.Diagnostics.Process")]
    [InlineData("System.IO.FileStream")]
    [InlineData("System.Action")]
    [InlineData("System.Lazy`1[[System.Int32]]")]
    [InlineData("System.Collections.Generic.List`1[[System.IO.FileStream]]")]
    [InlineData("Swarm.Sdk.Campaign, Swarm.Sdk")]
    public void A_result_cannot_name_a_type_that_is_not_data(string name)
    {
        using MemoryStream json = new(System.Text.Encoding.UTF8.GetBytes($$"""{"$type":"{{name}}","$value":0}"""));

        Assert.Throws<InvalidDataException>(() => new ValueReader("").Read(json, typeof(object)));
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void An_array_may_have_billions_of_elements_and_a_huge_string_is_refused_with_its_limit()
    {
        Assert.NotNull(ValueHash.OfData(new byte[1300, 1300, 1300], typeof(byte[,,])));
        Assert.Contains("166 million characters; use a file", Refusal(new string('\0', 167_000_000)));
    }

    [Fact]
    public void Json_is_passed_on_while_it_is_written_and_stops_at_a_limit()
    {
        using MemoryStream bytes = new();
        using Utf8JsonWriter writer = new(new StreamBuffer(bytes, 100_000));

        Assert.Throws<UnsendableException>(() => new ResultWriter(_folder, "x").Write(
            writer, Enumerable.Range(0, 1_000_000).ToList(), typeof(List<int>)));

        Assert.InRange(bytes.Length, 100_000, 110_000);
    }

    [Fact]
    public void A_result_cannot_name_a_file_outside_its_folder()
    {
        File.WriteAllText(Path.Combine(_folder, ValueFiles.Value), "\"../secret\"");

        Assert.Throws<InvalidDataException>(
            () => new ValueReader(_folder).ReadResult(ValueFiles.Value, typeof(FileInfo)));
    }

    private string Refusal<T>(T value) => Assert.Throws<UnsendableException>(() => Send(value)).Message;

    private T Send<T>(T value)
    {
        // A program does this when it adds the function.
        TypeNames.Trust(typeof(ValueTests).Assembly);
        Directory.CreateDirectory(Path.Combine(_folder, ValueFiles.Attachments)).Delete(recursive: true);
        new ResultWriter(_folder, ValueFiles.Value).WriteValue(value, typeof(T));
        return (T)new ValueReader(_folder).ReadResult(ValueFiles.Value, typeof(T))!;
    }

    [System.Runtime.CompilerServices.InlineArray(2)]
    private struct Pair
    {
        internal int First;
    }

    private record Circle(double Radius) : IShape;

    private sealed record Ring(double Radius, double Inner) : Circle(Radius);

    private sealed record Tagged<T>(T Tag) : Circle(0);

    private sealed class Named : List<int>;

    private sealed class Node
    {
        internal static Node End { get; } = new();

        internal Node? Next { get; set; }
    }

    private sealed class Counter(int count)
    {
        internal int Add() => ++count;
    }
}
