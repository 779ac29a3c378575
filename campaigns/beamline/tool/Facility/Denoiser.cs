namespace Beamline.Facility;

/// <summary>Removes cosmic rays from a frame.</summary>
internal static class Denoiser
{
    private const double OutlierDeviations = 5;

    /// <summary>Replaces each pixel that shot noise cannot explain by the median of its 3 x 3 neighbourhood.</summary>
    public static GreyImage Apply(GreyImage frame)
    {
        int size = frame.SizePixels;
        byte[] pixels = [.. frame.Pixels];
        Span<byte> around = stackalloc byte[9];
        for (int pixel = 0; pixel < pixels.Length; pixel++)
        {
            for (int i = 0; i < around.Length; i++)
            {
                int x = Math.Clamp((pixel % size) + (i % 3) - 1, 0, size - 1);
                int y = Math.Clamp((pixel / size) + (i / 3) - 1, 0, size - 1);
                around[i] = frame.Pixels[(y * size) + x];
            }

            around.Sort();
            byte median = around[4];
            if (pixels[pixel] > median + (OutlierDeviations * Math.Sqrt(median + 1)))
            {
                pixels[pixel] = median;
            }
        }

        return new GreyImage(size, pixels);
    }
}
