namespace Swarm.Faults.Scenarios;

/// <summary>Some of ten agents are killed at once and stay down. No work may be lost.</summary>
internal sealed class ShareKilled : IFaultTest
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(90);

    public int Number => 10;

    public string Name => "share-killed";

    public string Description => "1, 3 or 5 of ten agents are killed at once and stay away";

    public string? GetSkipReason() => RequiresToolAttribute.GetSkipReason("nats-server");

    public async Task RunAsync(FaultRun run)
    {
        string[] names = [.. Enumerable.Range(0, 10).Select(number => $"n{number}")];
        await run.StartAsync(names);
        await run.SubmitLoadAsync("n0");
        await run.DoneAsync(run.Random.Next(3, 30), s_limit);
        int share = ((int[])[1, 3, 5])[run.Seed % 3];
        string[] victims = [.. names.OrderBy(_ => run.Random.Next()).Take(share)];
        run.Log.Write($"kill {string.Join(", ", victims)}");
        run.Dead.UnionWith(victims);
        foreach (string victim in victims)
        {
            await run.Swarm[victim].KillAsync();
        }

        run.Measure("killed", share);
        string survivor = names.First(name => !victims.Contains(name));
        await run.CompletesAsync(survivor, s_limit);
        foreach (string victim in victims)
        {
            await run.WaitUntilSuspectedAsync(survivor, victim);
        }
    }
}
