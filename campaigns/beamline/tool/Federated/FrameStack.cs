namespace Beamline.Federated;

/// <summary>A beamline's labelled frames. In the file, each is one byte for its phase and then its pixels.</summary>
internal sealed record FrameStack(Example[] Training, Example[] Validation)
{
    private const int TrainingFrames = 24;
    private const int Frames = 64;
    private const int RecordBytes = 1 + (Detector.SizePixels * Detector.SizePixels);

    public static void Write(string path, Detector detector, Rng random)
    {
        using FileStream file = File.Create(path);
        foreach (Phase phase in Enumerable.Range(0, Frames).Select(Example.PhaseAt))
        {
            file.WriteByte((byte)phase);
            file.Write(detector.Expose(phase, random).Pixels);
        }
    }

    public static FrameStack Read(string path)
    {
        byte[] file = File.ReadAllBytes(path);
        if (file.Length != Frames * RecordBytes)
        {
            throw new InvalidDataException($"{path} is not a stack of {Frames} frames; 'beamline acquire' writes one");
        }

        Example[] all = new Example[Frames];
        for (int i = 0, at = 0; i < Frames; i++, at += RecordBytes)
        {
            GreyImage frame = new(Detector.SizePixels, file[(at + 1)..(at + RecordBytes)]);
            all[i] = Example.Of(frame, (Phase)file[at]);
        }

        return new FrameStack(all[..TrainingFrames], all[TrainingFrames..]);
    }
}
