namespace Swarm.TestCampaign;

/// <summary>A program that awaits its steps. All that it sees changes the arguments and kinds of later ones.</summary>
internal sealed class GrowingProgram(IProgramSteps steps)
{
    // By whether they are functions, the last steps that others can rely on as their input.
    private readonly Dictionary<bool, string> _inputs = [];
    private string _state = "";

    internal async Task RunAsync(IEnumerable<Move> moves)
    {
        foreach (Move move in moves)
        {
            // After it has awaited anything but a step, such as a file, a program goes on in a thread of the pool.
            if (Next(move.Name).Roll("yield", 2) == 0)
            {
                await Task.Yield();
            }

            string[] names = [.. Enumerable.Range(0, move.Count).Select(index => $"{move.Name}-{index}")];
            await (move.Kind switch
            {
                MoveKind.Values => InTurnAsync(names, name => Keep(Next(name, isFunction: true))),
                MoveKind.Files => InTurnAsync(names, name => Keep(Next(name, isFunction: false))),
                MoveKind.Draws => InTurnAsync(names, name => Next(name) with { IsRandom = true, Input = null }),
                MoveKind.AtMostOnce => InTurnAsync(
                    names, name => Next(name, isFunction: true) with { StartsOnce = true, Input = null }),
                MoveKind.Listing => ListAsync(names),
                MoveKind.Catch => CatchAsync(names),
                MoveKind.WhenAny => WhenAnyAsync(names),
                MoveKind.WhenEach => WhenEachAsync(names),
                MoveKind.Branches => BranchAsync(names),
                MoveKind.Race => RaceAsync(names),
                MoveKind.Unawaited => AddOnlyAsync(names.Select(name => Keep(Next(name)))),
                MoveKind.UnseenFailure => AddOnlyAsync([Next(names[0]) with { Fails = true }]),
                _ => throw new FormatException($"there is no kind of move '{move.Kind}'"),
            });
        }

        await SeeAsync(Add(Next("last-value", isFunction: true)));
        Add(Next("last-file", isFunction: false));
    }

    private ProgramStep Next(string name, bool? isFunction = null)
    {
        bool calls = isFunction ?? new ProgramStep(name, false, _state).Roll("function", 2) == 0;
        return new(name, calls, _state) { Input = _inputs.GetValueOrDefault(calls) };
    }

    private ProgramStep Keep(ProgramStep step)
    {
        _inputs[step.IsFunction] = step.Name;
        return step;
    }

    private string Add(ProgramStep step)
    {
        steps.Add(step);
        return step.Name;
    }

    private void See(string step, string seen)
    {
        steps.Note(step, seen);
        _state = ProgramStep.Hash($"{_state} {step} {seen}");
    }

    // Returns whether the step has completed.
    private async Task<bool> SeeAsync(string step, Task<string>? read = null)
    {
        try
        {
            See(step, (await (read ?? steps.ReadAsync(step)))[..ProgramStep.ValueLength]);
            return true;
        }
        catch (Exception failure) when (steps.CauseOf(failure) is { } cause)
        {
            See(step, $"failure-of-{cause}");
            return false;
        }
    }

    private Task AddOnlyAsync(IEnumerable<ProgramStep> added)
    {
        Array.ForEach([.. added], steps.Add);
        return Task.CompletedTask;
    }

    private async Task InTurnAsync(IEnumerable<string> names, Func<string, ProgramStep> make)
    {
        foreach (string name in names)
        {
            await SeeAsync(Add(make(name)));
        }
    }

    private async Task ListAsync(string[] names)
    {
        string folder = Add(Next(names[0], isFunction: false) with { Files = names.Length - 1 });
        IReadOnlyList<string> files = await steps.ListAsync(folder);
        See(folder, string.Join(',', files));
        await AddOnlyAsync(
            files.Select((file, i) => Next(names[i + 1], isFunction: false) with { Input = folder, InputFile = file }));
        string[] texts = await Task.WhenAll(names[1..].Select(steps.ReadAsync));
        See(folder, string.Join(',', texts.Select(text => text[..ProgramStep.ValueLength])));
    }

    private async Task CatchAsync(string[] names)
    {
        await SeeAsync(Add(Keep(Next(names[0]))));
        ProgramStep risky = Next(names[1]);
        Add(risky with { Fails = risky.Roll("fails", 4) > 0 });
        string reader = Add(Next($"{risky.Name}-reader", risky.IsFunction) with { Input = risky.Name });
        if (!await SeeAsync(risky.Roll("awaited", 2) == 0 ? risky.Name : reader))
        {
            await SeeAsync(Add(Keep(Next($"{risky.Name}-instead"))));
        }
    }

    private Dictionary<Task<string>, string> AddAndRead(string[] names)
    {
        Array.ForEach(names, name => Add(Next(name)));
        return steps.Arrange(names).ToDictionary(steps.ReadAsync);
    }

    private async Task FollowAsync(string step, Task<string> read)
    {
        await SeeAsync(step, read);
        await SeeAsync(Add(Keep(Next($"{step}-next"))));
    }

    private async Task WhenAnyAsync(string[] names)
    {
        Dictionary<Task<string>, string> reads = AddAndRead(names);
        for (List<Task<string>> open = [.. reads.Keys]; open.Count > 0;)
        {
            Task<string> done = await Task.WhenAny(open);
            open.Remove(done);
            await FollowAsync(reads[done], done);
        }
    }

    private async Task WhenEachAsync(string[] names)
    {
        Dictionary<Task<string>, string> reads = AddAndRead(names);
        await foreach (Task<string> done in Task.WhenEach(reads.Keys))
        {
            await FollowAsync(reads[done], done);
        }
    }

    private async Task BranchAsync(string[] names)
    {
        Dictionary<string, ProgramStep> firsts = names.ToDictionary(name => $"{name}-next", name => Next(name));
        await Task.WhenAll(steps.Arrange(firsts.Keys).Select(async second =>
        {
            steps.Compute();
            string value = await steps.ReadAsync(Add(firsts[second]));
            await SeeAsync(Add(firsts[second] with { Name = second, Argument = value[..ProgramStep.ValueLength] }));
        }));
    }

    private async Task RaceAsync(string[] names)
    {
        string endless = Add(Next($"{names[0]}-endless", isFunction: false) with { IsEndless = true });
        Add(Next($"{endless}-reader", isFunction: false) with { Input = endless });
        Dictionary<Task<string>, string> reads = AddAndRead(names);
        Task<string> first = await Task.WhenAny(reads.Keys);
        await SeeAsync(reads[first], first);
        Array.ForEach([endless, .. names.Except([reads[first]])], steps.Cancel);
        await SeeAsync($"{endless}-reader");
    }
}
