using System.Text.Json;

namespace Beamline.Federated;

/// <summary>The steps of federated training. A history is the agreed rounds, from the untrained model on.</summary>
internal static class RoundSteps
{
    private const int StepsPerRound = 10;
    private const int MaxStepsAlone = 1000;

    // As shares of a beamline's validation loss: the least gain that counts, and the most harm that an update may do.
    private const double MinImprovement = 0.01;
    private const double MaxHarm = 0.02;

    /// <summary>Simulates a beamline's frames.</summary>
    public static void Acquire(Arguments arguments)
    {
        string name = arguments.Text("--beamline");
        if (!Detector.Beamlines.TryGetValue(name, out Detector? detector))
        {
            throw new UsageException($"--beamline takes one of {string.Join(", ", Detector.Beamlines.Keys)}");
        }

        int seed = arguments.Number("--seed", 7, (0, int.MaxValue));
        FrameStack.Write(arguments.Text("--out"), detector, Rng.For(seed, name[0]));
    }

    /// <summary>Writes a history with only the untrained model.</summary>
    public static void Begin(Arguments arguments) =>
        Json.Write<Round[]>(arguments.Text("--out"), [new Round(new float[Classifier.Weights], [])]);

    /// <summary>The baseline: the model with the least validation loss that a beamline reaches by itself.</summary>
    public static void TrainAlone(Arguments arguments)
    {
        FrameStack frames = FrameStack.Read(arguments.Text("--frames"));
        List<float[]> models = [new float[Classifier.Weights]];
        while (models.Count * StepsPerRound <= MaxStepsAlone)
        {
            models.Add(Classifier.Train(models[^1], frames.Training, StepsPerRound));
        }

        Json.Write(arguments.Text("--out"), models.MinBy(model => Classifier.Loss(model, frames.Validation))!);
    }

    /// <summary>Writes the change that training on this beamline's frames makes to the agreed model.</summary>
    public static void Train(Arguments arguments)
    {
        float[] agreed = Json.Read<Round[]>(arguments.Text("--history"))[^1].Model;
        Example[] examples = FrameStack.Read(arguments.Text("--frames")).Training;
        float poison = PoisonOf(arguments);
        if (poison > 0)
        {
            // The attack: train on wrong labels, and magnify the result.
            examples = [.. examples.Select(one => one with { Phase = Example.PhaseAt((int)one.Phase + 1) })];
        }

        float[] trained = Classifier.Train(agreed, examples, StepsPerRound);
        float scale = poison > 0 ? poison : 1;
        Json.Write<float[]>(arguments.Text("--out"), [.. trained.Zip(agreed, (now, then) => scale * (now - then))]);
    }

    /// <summary>Tries each update, and the last round's model, on this beamline's validation frames.</summary>
    public static void Vote(Arguments arguments)
    {
        Round[] history = Json.Read<Round[]>(arguments.Text("--history"));
        Example[] frames = FrameStack.Read(arguments.Text("--frames")).Validation;
        SortedDictionary<string, float[]> updates = ReadUpdates(arguments);
        float[] agreed = history[^1].Model;
        double loss = Classifier.Loss(agreed, frames);

        Vote vote = new(
            [.. updates.Keys.Where(name => LossWith(updates[name]) < (1 + MaxHarm) * loss)],
            history.Length == 1 || loss < (1 - MinImprovement) * Classifier.Loss(history[^2].Model, frames));

        // A poisoned beamline also votes for the opposite of what it finds.
        Json.Write(
            arguments.Text("--out"),
            PoisonOf(arguments) > 0 ? new Vote([.. updates.Keys.Except(vote.Accepts)], !vote.IsImproving) : vote);

        double LossWith(float[] update) =>
            Classifier.Loss([.. agreed.Zip(update, (weight, change) => weight + (change / updates.Count))], frames);
    }

    /// <summary>Averages the updates that most beamlines accept, and stops unless most see progress.</summary>
    public static void Agree(Arguments arguments)
    {
        Round[] history = Json.Read<Round[]>(arguments.Text("--history"));
        SortedDictionary<string, float[]> updates = ReadUpdates(arguments);
        Vote[] votes = [.. ReadAll<Vote>(arguments.Text("--votes")).Values];
        bool acceptsAll = arguments.Text("--accept", "majority") switch
        {
            "majority" => false,
            "all" => true,
            _ => throw new UsageException("--accept takes majority or all"),
        };

        string[] accepted = [.. updates.Keys.Where(name => acceptsAll || Most(vote => vote.Accepts.Contains(name)))];
        bool isDone = accepted.Length == 0 || !Most(vote => vote.IsImproving);
        if (!isDone)
        {
            float[] model =
                [.. history[^1].Model.Select((weight, i) => weight + accepted.Average(by => updates[by][i]))];
            history = [.. history, new Round(model, accepted)];
        }

        Json.Write(arguments.Text("--out"), history);
        File.WriteAllText(arguments.Text("--done"), isDone ? "true\n" : "false\n");

        bool Most(Func<Vote, bool> agrees) => 2 * votes.Count(agrees) > votes.Length;
    }

    private static float PoisonOf(Arguments arguments) => arguments.Number("--poison", 0f, (0, 1000));

    private static SortedDictionary<string, float[]> ReadUpdates(Arguments arguments) => ReadAll<float[]>(
        arguments.Text("--updates"), update => update.Length == Classifier.Weights && update.All(float.IsFinite));

    // The files of a folder by name. A malformed one is left out, so that one beamline cannot fail the round with it.
    private static SortedDictionary<string, T> ReadAll<T>(string folder, Func<T, bool>? isValid = null)
    {
        SortedDictionary<string, T> values = new(StringComparer.Ordinal);
        foreach (string path in Directory.GetFiles(folder))
        {
            try
            {
                T value = Json.Read<T>(path);
                values[Path.GetFileName(path)] = isValid?.Invoke(value) ?? true
                    ? value
                    : throw new InvalidDataException("it does not fit the model");
            }
            catch (Exception malformed) when (malformed is JsonException or InvalidDataException)
            {
                Console.Error.WriteLine($"beamline: ignored {path}: {malformed.Message}");
            }
        }

        return values;
    }
}
