using Swarm.EndToEndTests.Support;
using Xunit;
using static Swarm.EndToEndTests.Steering.Programs;

namespace Swarm.EndToEndTests.Steering;

/// <summary>A step calls a function of an unchanged Python file.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class PythonCallTests(SoloSwarm solo) : IClassFixture<SoloSwarm>
{
    private const string NumPy = "/usr/lib/python3/dist-packages/numpy/__init__.py";

    [RequiresTool("nats-server", "python3")]
    public async Task Records_lists_files_and_objects_cross_in_both_directions()
    {
        TestSwarm swarm = await solo.UseAsync();
        swarm.Home.File("data/words.txt", "one two three");
        swarm.Home.File("units.py", "SCALE = 10");
        swarm.Home.File("science.py", """
            import dataclasses, enum, pathlib, units
            from typing import List, Optional

            class Kind(enum.Enum):
                DARK_FIELD = 1

            @dataclasses.dataclass
            class Spot:
                x: float
                dwell_time: float
                kind: Kind
                near: Optional["Spot"] = None

            class Model:
                def __init__(self, slope): self.slope = slope

            def move(spot: Spot, *, by=1): return Spot(spot.x + by, spot.dwell_time * units.SCALE, spot.kind, spot)
            def loose(spot): return f"{spot.dwell_time} {spot['X']} {spot.kind}"
            def total(spots: List[Spot]): return sum(one.x for one in spots)
            def fit(slope): return Model(slope)
            async def predict(x, model): return x * model.slope
            def table(counts, pair): return {key * 2: [value, pair[1]] for key, value in counts.items()}
            def count(path): return len(open(path).read().split())
            def copy(source: pathlib.Path):
                pathlib.Path("loud.txt").write_text(source.read_text().upper())
                return "loud.txt"
            def odd(value): return value, float("-inf"), None
            """);

        CommandResult run = await RunAsync(swarm.Home, """
            var spot = c.Step("start").Call(() => new Spot(1, 0.5, Kind.DarkField, null));
            var moved = c.Step("move").Call<Spot>("science.py:move", spot, new KeywordArguments(new { by = 2 }));
            var back = c.Step("back").Call(one => $"{one.X} {one.DwellTime} {one.Near!.Kind}", moved);
            Console.WriteLine($"= {await back}");
            Console.WriteLine($"= {await c.Step("loose").Call<string>("science.py:loose", await moved)}");
            Console.WriteLine($"= {await c.Step("total").Call<double>("science.py:total", new[] { spot, moved })}");
            var model = c.Step("fit").Call<PythonObject>("science.py:fit", 3);
            var first = c.Step("first").Map<int>(Enumerable.Range(0, 300), "science.py:predict", model);
            var second = c.Step("second").Map<long>(first, "science.py:predict", await model);
            Console.WriteLine($"= {await c.Step("sum").Call<long>("builtins:sum", second)}");
            var listed = c.Step("list").Call<List<double>>("builtins:sorted", new List<object> { 9, 4.0 });
            Console.WriteLine($"= {string.Join(' ', await c.Step("roots").Map<double>(listed, "math:sqrt"))}");
            var table = await c.Step("table").Call<Dictionary<int, string[]>>(
                "science.py:table", new Dictionary<int, string> { [2] = "Łódź" }, (1, "b"));
            Console.WriteLine($"= {string.Join(' ', table[4])}");
            Console.WriteLine($"= {await c.Step("count").Call<int>("science.py:count", "data/words.txt")}");
            var loud = await c.Step("copy").Call<FileInfo>("science.py:copy", new UserFile("data/words.txt"));
            Console.WriteLine($"= {File.ReadAllText(loud.FullName)}");
            Console.WriteLine($"= {await c.Step("odd").Call<(double, float, int?)>("science.py:odd", double.NaN)}");

            enum Kind { DarkField }
            record Spot(double X, double DwellTime, Kind Kind, Spot? Near);
            """);

        Assert.Equal(
            [
                "= 3 5 DarkField", "= 5.0 3.0 DarkField", "= 4", "= 403650", "= 2 3", "= Łódź b", "= 3",
                "= ONE TWO THREE", "= (NaN, -Infinity, )",
            ],
            LinesOf(run.AssertSuccess()));
    }

    [RequiresTool("nats-server", "python3")]
    public async Task A_function_of_a_package_is_named_by_its_file_or_its_module()
    {
        TestSwarm swarm = await solo.UseAsync();
        swarm.Home.File("lab/__init__.py", "");
        swarm.Home.File("lab/units.py", "TURN = 1j");
        swarm.Home.File("lab/core.py", "from .units import TURN\ndef turn(z): return z * TURN");

        CommandResult run = await RunAsync(swarm.Home, """
            var once = c.Step("file").Call<System.Numerics.Complex>("lab/core.py:turn", 2);
            var twice = await c.Step("module").Call<System.Numerics.Complex>("lab.core:turn", once);
            Console.WriteLine($"= {twice.Real}");
            """);

        Assert.Equal(["= -2"], LinesOf(run.AssertSuccess()));
    }

    [RequiresTool("nats-server", NumPy)]
    public async Task Arrays_of_any_size_meet_NumPy()
    {
        TestSwarm swarm = await solo.UseAsync();
        swarm.Home.File("arrays.py", """
            import numpy
            def turn(frame): return frame.T * numpy.float64(2)
            def kind(values): return f"{values.dtype} {values.shape}"
            """);

        CommandResult run = await RunAsync(swarm.Home, """
            foreach (int size in new[] { 3, 300 })
            {
                var frame = new float[2 * size, size];
                frame[1, 2] = 1.5f;
                var turned = c.Step("turn", size).Call<float[,]>("arrays.py:turn", frame).Configure(Debian);
                var kind = c.Step("kind", size).Call<string>("arrays.py:kind", turned).Configure(Debian);
                var read = c.Step("read", size).Call(a => a[2, 1], turned);
                Console.WriteLine($"= {(await turned)[2, 1]} {await read} {await kind}");
            }

            static void Debian(Activity step) => step.With("python", "/usr/bin/python3");
            """);

        Assert.Equal(["= 3 3 float32 (3, 6)", "= 3 3 float32 (300, 600)"], LinesOf(run.AssertSuccess()));
    }

    [RequiresTool("nats-server", "python3")]
    public async Task A_failure_has_its_type_and_line_and_a_wrong_shape_its_name()
    {
        TestSwarm swarm = await solo.UseAsync();
        swarm.Home.File("bad.py", """
            import dataclasses
            def divide(x): return 1 / x
            @dataclasses.dataclass
            class Spot:
                x: float
                y: float
            def move(spot: Spot): return {"x": "far"}
            """);

        CommandResult run = await RunAsync(swarm.Home, """
            await ShowAsync(c.Step("divide").Call<double>("bad.py:divide", 0));
            await ShowAsync(c.Step("argument").Call<double>("bad.py:move", new Point(1)));
            await ShowAsync(c.Step("result").Call<Point>("bad.py:move", new { X = 1, Y = 2 }));
            await ShowAsync(c.Step("fraction").Call<int>("bad.py:divide", 2));

            static async Task ShowAsync<T>(Future<T> future)
            {
                try { await future; }
                catch (FunctionException e) { Console.WriteLine($"= {e.TypeName} {e.Location} {Line(e)}"); }
            }

            static string Line(Exception e) => e.Message.ReplaceLineEndings(" ");
            record Point(double X);
            """);

        Assert.Collection(
            LinesOf(run.AssertSuccess()),
            line => Assert.StartsWith("= ZeroDivisionError bad.py:2 ", line),
            line => Assert.Contains("argument 'spot': it has no field 'y', which Spot needs", line),
            line => Assert.Contains("its result.X is a str, which is no C# Double", line),
            line => Assert.Contains("its result is a float, which is no C# Int32", line));
    }

    [RequiresTool("nats-server", "python3")]
    public async Task A_module_is_imported_once_and_a_resume_follows_its_content()
    {
        TestSwarm swarm = await solo.UseAsync();
        File.Delete(swarm.ExecutionLog);
        swarm.Home.File("lib/factor.txt", "2");
        swarm.Home.File("lib/offset.py", "OFFSET = 0");
        swarm.Home.File("lib/model.py", $"""
            import pathlib
            HERE = pathlib.Path(__file__).resolve().parent
            open("{swarm.ExecutionLog}", "a").write("imported\n")
            def predict(x):
                import offset
                return x * int((HERE / "factor.txt").read_text()) + offset.OFFSET
            """);
        const string Program = """
            int x = 1;
            for (int i = 0; i < 10; i++)
                x = await c.Step("predict", i).Call<int>("lib/model.py:predict", x)
                    .Configure(a => a.Reads(new Input("lib/factor.txt", "lib/factor.txt")));
            Console.WriteLine($"= {x}");
            """;

        Assert.Equal(["= 1024"], LinesOf((await RunAsync(swarm.Home, Program)).AssertSuccess()));
        Assert.Equal(["= 1024"], LinesOf((await RunAsync(swarm.Home, Program, "--resume")).AssertSuccess()));
        Assert.Equal(["imported"], swarm.Executions());

        swarm.Home.File("lib/offset.py", "OFFSET = 1");
        Assert.Equal(["= 2047"], LinesOf((await RunAsync(swarm.Home, Program, "--resume")).AssertSuccess()));
    }

    [RequiresTool("nats-server")]
    public async Task What_cannot_cross_is_refused_before_the_work()
    {
        TestSwarm swarm = await solo.UseAsync();

        CommandResult run = await RunAsync(swarm.Home, """
            c.Step("name").Call("science.py");
            _ = c.Step("open").Call<object>("math:sqrt", 1);
            c.Step("delegate").Call("math:sqrt", (Func<int>)(() => 1));
            await c.DispatchAsync();
            """);

        run.AssertEnded(Sdk.ExitCode.Usage);
        Assert.Contains("write FILE.py:NAME", run.Error);
        Assert.Contains("JsonElement or PythonObject", run.Error);
        Assert.Contains("cannot go to Python", run.Error);
    }
}
