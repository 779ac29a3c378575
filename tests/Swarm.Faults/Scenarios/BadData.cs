namespace Swarm.Faults.Scenarios;

/// <summary>Test 14: an agent's stored blob is corrupted, and campaigns use invalid paths.</summary>
internal sealed class BadData : IFaultTest
{
    private const int Usage = 2;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    private static readonly string[] s_badPaths =
    [
        "../../etc/passwd", "/etc/shadow", "a/../../b", "..", ".", "x\\0y", new string('p', 5000), "a//../../b",
    ];

    public int Number => 14;

    public string Name => "bad-data";

    public string Description => "a stored output is corrupted, truncated or deleted at its holder; invalid paths";

    public string? GetSkipReason() => RequiresToolAttribute.GetSkipReason("nats-server");

    public async Task RunAsync(FaultRun run)
    {
        await run.StartAsync("a", "b", "c", "d");
        await RefuseAsync(run);
        string producer = run.OneOf<string>(["b", "c", "d"]);
        string gate = run.Swarm.WaitFor("go");
        string id = await run.SubmitAsync(
            "a", "data",
            "--bash", "make", run.Body("seq 200000 > made"), "--writes", "made", "--on", producer,
            "--bash", "gate", run.Body(gate), "--after", "make", "--on", "a",
            "--bash", "use", run.Body("[ $(md5sum < made | cut -c1-32) = $(seq 200000 | md5sum | cut -c1-32) ]"),
            "--reads", "make", "--after", "gate", "--on", "a");
        await run.RunningAsync(id, "gate");
        Corrupt(run, Path.Combine(run.Swarm[producer].StateFolder, "data", ".swarm", "content"));
        run.Swarm.Open("go");
        await run.CompletesAsync("b", s_limit);
        run.Measure("made_again", (await run.ShowAsync(id, "a")).AttemptsOf("make") - 1);
    }

    private static async Task RefuseAsync(FaultRun run)
    {
        foreach (string path in s_badPaths)
        {
            long asked = TimeProvider.System.GetTimestamp();
            CommandResult answer = await run.Swarm.TryDispatchAsync(
                "a", null, "bad", "--bash", "one", "true", "--writes", path);
            answer.AssertRefused(Usage, "one");
            run.Measure("refused_after_s", TimeProvider.System.GetElapsedTime(asked).TotalSeconds);
        }
    }

    // Corrupts the only large file in the store, which is the output.
    private static void Corrupt(FaultRun run, string store)
    {
        string held = Directory.EnumerateFiles(store, "*", SearchOption.AllDirectories)
            .Single(file => new FileInfo(file).Length > 1_000_000);
        File.SetUnixFileMode(held, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        string fault = run.OneOf<string>(["flip", "cut", "delete"]);
        run.Log.Write($"{fault}: {Path.GetFileName(held)}");
        if (fault == "delete")
        {
            File.Delete(held);
            return;
        }

        using FileStream file = new(held, FileMode.Open, FileAccess.ReadWrite);
        if (fault == "cut")
        {
            file.SetLength(file.Length - run.Random.Next(1, 10_000));
            return;
        }

        file.Position = run.Random.Next((int)file.Length);
        int old = file.ReadByte();
        file.Position--;
        file.WriteByte((byte)(old ^ 1));
    }
}
