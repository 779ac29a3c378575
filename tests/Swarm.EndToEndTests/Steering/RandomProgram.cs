namespace Swarm.EndToEndTests.Steering;

/// <summary>
/// Draws a program of concurrent branches. They share one hash of all that they see, and put it into each step, so any
/// other order of events shows. The program kills itself after the number of steps in the file <c>limit</c>.
/// </summary>
internal static class RandomProgram
{
    private const int Branches = 3;

    // '#' becomes a number of the construct's own.
    private static readonly string[] s_constructs =
    [
        "Task polled# = Add(\"polled#\").WaitAsync(); await Add(\"beside#\"); See(polled#.IsCompleted);",
        "var again# = Add(\"again#\"); See(again#.WaitAsync().IsCompleted); await Add(\"later#\");"
            + "See(again#.WaitAsync().IsCompleted);",
        "Task[] any# = [Add(\"left#\").WaitAsync(), Add(\"right#\").WaitAsync()];"
            + "See(Array.IndexOf(any#, await Task.WhenAny(any#)));",
        "Task[] each# = [Add(\"one#\").WaitAsync(), Add(\"two#\").WaitAsync()];"
            + "await foreach (Task done in Task.WhenEach(each#)) See(Array.IndexOf(each#, done));",
        "await Add(\"write#\"); await channel.Writer.WriteAsync(#);",
        "await slots.WaitAsync(never.Token); See(#); await Add(\"slot#\"); slots.Release();",
        "new List<int> { 1 }.ForEach(async n => { await Add($\"void#-{n}\"); See(#); });",
        "await Add(\"run#\"); See(await Task.Run(() => Enumerable.Range(0, 100_000).Count(n => n % 7 == 0)));",
        "await Add(\"free#\").WaitAsync().ConfigureAwait(false); See(#);",
        "See(Add(\"result#\").Output.ReadTextAsync().Result.Length);",
        "await Add(\"read#\"); See((await File.ReadAllTextAsync(\"c.cs\")).Length); await Task.Yield(); See(#);",
        "try { await Add(\"fails#\", exit: 3); } catch (StepException failed) { See(failed.ExitCode!.Value); }",
        "sleepers.Add(Sleep(#));",
    ];

    /// <param name="seed">Chooses the program.</param>
    /// <param name="isOrdered">Whether the steps end in the order in which they were added, in every run.</param>
    /// <param name="witness">The file to which each step appends its name and its hash.</param>
    internal static string Draw(int seed, bool isOrdered, string witness)
    {
        string[] constructs = [.. s_constructs.Select((text, i) => text.Replace("#", $"{i}"))];
        Random random = new(seed);
        random.Shuffle(constructs);
        IEnumerable<string> branches = constructs.GroupBy(_ => random.Next(Branches))
            .Select(branch => $"Start(async () =>\n{{\n{string.Join('\n', branch)}\n}})");
        return $$"""
            (int hash, int added, int limit) = (17, 0, int.Parse(File.ReadAllText("limit")));
            var channel = System.Threading.Channels.Channel.CreateBounded<int>(1);
            (SemaphoreSlim slots, CancellationTokenSource never, List<Task> sleepers) = (new(1), new(), []);
            Activity? last = null;
            Task reader = Start(async () =>
            {
                await slots.WaitAsync();
                await Add("held");
                slots.Release();
                await foreach (int n in channel.Reader.ReadAllAsync()) { See(n); await Add($"got{n}"); See(n); }
            });
            await Task.WhenAll({{string.Join(",\n", branches)}});
            channel.Writer.Complete();
            await Task.WhenAll([reader, .. sleepers]);
            await Add("end");

            static Task Start(Func<Task> branch) => branch();
            void See(object seen) => hash = (hash * 31 + Convert.ToInt32(seen)) % 1_000_003;
            async Task Sleep(int n)
            {
                await Task.Delay(200);
                await c.Step("slept", n).Bash($"echo slept >> {{witness}}");
            }
            Activity Add(string name, int exit = 0)
            {
                if (++added > limit) System.Diagnostics.Process.GetCurrentProcess().Kill();
                See(name.Length);
                Console.WriteLine($"= {name} {hash}");
                var step = c.Step(name).Bash($"echo {name} {hash} | tee {Out("o")} >> {{witness}}; exit {exit}");
                if ({{(isOrdered ? "true" : "false")}} && last is not null)
                    step.Reads(last.Output.IfCompleted().As("before"));
                return last = step;
            }
            """;
    }
}
