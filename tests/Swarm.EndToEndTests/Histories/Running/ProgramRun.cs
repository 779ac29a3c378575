using Swarm.Sdk;
using Swarm.TestCampaign;

namespace Swarm.EndToEndTests.Histories;

/// <summary>Plays a history whose campaign grows: it harms the program and its agents, and continues it.</summary>
internal sealed class ProgramRun(TestSwarm swarm, HistoryAgents agents, CampaignFiles files, Round round)
    : IAsyncDisposable
{
    private const string Campaign = "growing";

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(240);

    private readonly List<ChildProgram> _commands = [];
    private bool _isDetached = round.IsDetached;

    private ChildProgram Command => _commands[^1];

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_commands.Select(command => command.DisposeAsync().AsTask()));

    internal async Task<IEnumerable<Mismatch>> CompareAsync()
    {
        await StartAsync();
        foreach ((string held, Harm harm) in round.Moves.SelectMany(round.HarmsIn))
        {
            string path = Path.Combine(files.Outside, held);
            await WaitAsync(() => File.Exists($"{path}.reached") || Command.HasExited, $"{held} runs");
            if (Command.HasExited)
            {
                return [new Mismatch("exit code", $"the command ended before {held} ran: {Tail()}")];
            }

            await HarmAsync(harm, path);
        }

        await WaitAsync(() => Command.HasExited, "the command ends");
        CommandResult command = await Command.WaitAsync(s_timeout);
        if (command.ExitCode is not (ExitCode.Done or ExitCode.Failed))
        {
            return [new Mismatch("exit code", $"{command.ExitCode}: {Tail()}")];
        }

        List<CampaignEvent> events = [];
        await swarm.Queries.FollowAsync(Campaign, Round.Founder, s_timeout, change =>
        {
            events.Add(change);
            return true;
        });
        string[][] notes =
            [.. Directory.GetFiles(files.Outside, $"*{ProgramDescription.NotesExtension}").Select(File.ReadAllLines)];
        return await new ProgramChecks(events, Witness.Take(files.Outside), notes, agents)
            .CompareAsync(round.Moves, command);
    }

    // A program on the laptop talks to the victim, so that a harm to that agent breaks its connection.
    private async Task StartAsync()
    {
        (string[] arguments, KeyValuePair<string, string?>[] variables) = files.WriteGrowing(round);
        string through = round.HarmsAgents ? $"{agents.Victim},{Round.Founder}" : Round.Founder;
        string[] detach = _isDetached ? ["--detach"] : [];

        // A run in the background of a script inherits an ignored SIGINT.
        _commands.Add(swarm.Home.Start(
            new AgentLaunchOptions(["env", "--default-signal=INT"], variables, []),
            ["campaign", "run", files.Campaign, "--id", Campaign, "--agent", through, .. detach, "--", .. arguments]));
        if (_isDetached)
        {
            (await Command.WaitAsync(s_timeout)).AssertSuccess();
            await swarm.WaitUntilKnownAsync(Campaign, Round.Founder);
            _commands.Add(swarm.Home.Start(["campaign", "watch", Campaign, "--agent", Round.Founder]));
        }
    }

    private async Task HarmAsync(Harm harm, string held)
    {
        if (harm == Harm.KillProgram)
        {
            Signals.Kill(int.Parse(await File.ReadAllTextAsync($"{held}.pid")));
        }
        else if (harm is Harm.Interrupt or Harm.HandOver)
        {
            Signals.Interrupt(Command.ProcessId);
        }
        else
        {
            await agents.HarmAsync(harm);
        }

        // The steps so far go on without their program.
        bool hasEndedCommand = !_isDetached && Round.IsOfProgram(harm);
        await WaitAsync(() => !hasEndedCommand || Command.HasExited, "the command ends with its program");
        File.Delete($"{held}.hold");
        if (hasEndedCommand)
        {
            _isDetached = harm == Harm.HandOver;
            await StartAsync();
        }
    }

    private async Task WaitAsync(Func<bool> condition, string what)
    {
        try
        {
            await Until.HoldsAsync(condition, s_timeout, what);
        }
        catch (TimeoutException late)
        {
            throw new TimeoutException($"{late.Message}\n{Tail()}", late);
        }
    }

    private string Tail() => string.Join('\n', Command.Output.TakeLast(10).Concat(Command.Error.TakeLast(10)));
}
