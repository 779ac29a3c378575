namespace Beamline;

/// <summary>The features of a frame, with its true phase.</summary>
internal sealed record Example(double[] Features, Phase Phase)
{
    public static Example Of(GreyImage frame, Phase phase) => new(Classifier.FeaturesOf(frame), phase);

    /// <summary>The phase of the frame at this index of a balanced set.</summary>
    public static Phase PhaseAt(int index) => (Phase)(index % Classifier.Phases);
}
